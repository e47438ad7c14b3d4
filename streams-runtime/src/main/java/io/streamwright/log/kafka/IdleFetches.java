package io.streamwright.log.kafka;

import io.streamwright.loop.Clock;

/**
 * Spaces the fetches of a consumer that has had no input for a long time. Its {@code fetch.max.wait.ms} is short, for
 * the sake of partitions that are resumed or rewound, and cannot be changed while it runs.
 *
 * <p>Confined to the consumer's thread.
 */
final class IdleFetches {
    static final long IDLE_AFTER_MS = 30_000;

    /** The pause between fetches, and thus about the most by which the first record after a silence is delayed. */
    static final long PAUSE_MS = 200;

    private final Clock clock;
    private final boolean enabled;

    private long activeAtMs;
    private long pausedUntilMs = Long.MIN_VALUE;

    IdleFetches(Clock clock, boolean enabled) {
        this.clock = clock;
        this.enabled = enabled;
        this.activeAtMs = clock.monotonicMs();
    }

    /** Notes that input has arrived or may be waiting. */
    void noteActivity() {
        activeAtMs = clock.monotonicMs();
        pausedUntilMs = Long.MIN_VALUE;
    }

    boolean isIdle() {
        return enabled && clock.monotonicMs() - activeAtMs >= IDLE_AFTER_MS;
    }

    void startPause() {
        pausedUntilMs = clock.monotonicMs() + PAUSE_MS;
    }

    long remainingPauseMs() {
        long nowMs = clock.monotonicMs();
        return Math.max(nowMs, pausedUntilMs) - nowMs;
    }
}
