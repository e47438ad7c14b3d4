package io.streamwright.loop;

/** Drives the state machines of an instance, such as its committers: on threads of their own, or on the caller's. */
public interface Loops extends AutoCloseable {
    /** Steps a machine whenever it is due or the signal is raised, until it has ended. */
    void start(String name, SteppedLoop machine, Signal signal);

    /** Runs a job again and again, with a delay before each run. */
    default void repeat(String name, long delayMs, Clock clock, Runnable job) {
        var machine = new SteppedLoop() {
            private long dueMs = clock.monotonicMs() + delayMs;

            @Override
            public long step(long nowMs) {
                if (nowMs >= dueMs) {
                    job.run();
                    dueMs = clock.monotonicMs() + delayMs;
                }
                return dueMs;
            }
        };
        start(name, machine, new Signal());
    }

    /** Resets all machines. Call it once the tasks are closed. */
    @Override
    void close();
}
