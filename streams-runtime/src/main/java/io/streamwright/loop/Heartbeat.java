package io.streamwright.loop;

/** Lets long work of the engine show that it advances, to whatever watches the calling thread for hangs. */
public final class Heartbeat {
    private static final ThreadLocal<Runnable> WATCHER = ThreadLocal.withInitial(() -> () -> {});

    private Heartbeat() {}

    /** Runs {@code watcher} for each beat of the calling thread, until that calls {@link #unwatch}. */
    public static void watch(Runnable watcher) {
        WATCHER.set(watcher);
    }

    public static void unwatch() {
        WATCHER.remove();
    }

    /** Reports a step of progress. Does nothing on a thread that is not watched. */
    public static void beat() {
        WATCHER.get().run();
    }
}
