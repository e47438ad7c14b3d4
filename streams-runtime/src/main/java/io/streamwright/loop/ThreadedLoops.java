package io.streamwright.loop;

import io.streamwright.errors.StreamsException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Gives each machine a thread, because its steps may block. Thread-safe. */
public final class ThreadedLoops implements Loops {
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(2);
    private static final long PAUSE_AFTER_FAILURE_MS = 100;

    private final String threadPrefix;
    private final Clock clock;
    private final Consumer<RuntimeException> fatal;
    private final Map<Signal, LoopThread> threads = new HashMap<>();

    // Volatile: set by the closing thread.
    private volatile boolean closed;

    /**
     * Creates an instance without threads.
     *
     * @param fatal receives an {@code Error} of a thread, such as from a producer interceptor
     */
    public ThreadedLoops(String threadPrefix, Clock clock, Consumer<RuntimeException> fatal) {
        this.threadPrefix = threadPrefix;
        this.clock = clock;
        this.fatal = fatal;
    }

    @Override
    public synchronized void start(String name, SteppedLoop machine, Signal signal) {
        String threadName = threadPrefix + "-" + name;
        threads.put(signal, LoopThread.start(threadName, () -> run(threadName, machine, signal)));
    }

    private void run(String name, SteppedLoop machine, Signal signal) {
        long dueMs = SteppedLoop.AT_ONCE;
        while (!closed && dueMs != SteppedLoop.ENDED) {
            try {
                dueMs = machine.step(clock.monotonicMs());
                long nowMs = clock.monotonicMs();
                if (dueMs > nowMs) {
                    signal.await(dueMs == SteppedLoop.NEVER ? Long.MAX_VALUE : dueMs - nowMs);
                }
            } catch (Throwable e) { // the loop goes on, because closing tasks wait for it
                var failure = new StreamsException("thread " + name + " failed: " + e, e);
                fatal.accept(failure);
                machine.reset(failure);
                signal.await(PAUSE_AFTER_FAILURE_MS);
            }
        }
        machine.reset(new IllegalStateException(name + " is closed"));
        synchronized (this) {
            threads.remove(signal);
        }
    }

    /** A thread that is waiting for the log ends later. */
    @Override
    public void close() {
        Map<Signal, LoopThread> running;
        synchronized (this) {
            closed = true;
            running = Map.copyOf(threads);
        }
        running.keySet().forEach(Signal::raise);
        long endMs = clock.monotonicMs() + CLOSE_LIMIT.toMillis();
        running.values().forEach(thread -> thread.join(Duration.ofMillis(endMs - clock.monotonicMs())));
    }
}
