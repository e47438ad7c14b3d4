package io.streamwright.loop;

/** Runs an action if the JVM shuts down, as on SIGTERM, before the hook is closed. Thread-safe. */
public final class ShutdownHook implements AutoCloseable {
    private final Thread thread;

    /** Registers the action. */
    public ShutdownHook(String name, Runnable action) {
        this.thread = new Thread(action, name);
        Runtime.getRuntime().addShutdownHook(thread);
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(thread);
        } catch (IllegalStateException shuttingDown) {
            // The action runs or has run, and the JVM offers no other way to find that out.
        }
    }
}
