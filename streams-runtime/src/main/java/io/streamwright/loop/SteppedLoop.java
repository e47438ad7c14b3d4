package io.streamwright.loop;

/** A state machine that a thread or a simulation drives. Times are milliseconds of a monotonic clock. */
public interface SteppedLoop {
    long AT_ONCE = Long.MIN_VALUE;
    long NEVER = Long.MAX_VALUE;

    /** Returned by a loop that must be reset, and not called again. */
    long ENDED = Long.MIN_VALUE + 1;

    /** Does what is due, and returns when it must be called again, unless it is woken before. */
    long step(long nowMs);

    /** Fails the work in progress and releases the resources, at the end or after a step has thrown. */
    default void reset(RuntimeException cause) {}
}
