package io.streamwright.log.kafka;

import io.streamwright.loop.Clock;
import java.time.Duration;

/**
 * Decides whether another instance has this member's generated {@code group.instance.id}.
 *
 * <p><b>Rule: only repeated fences prove that, each after a join that has succeeded.</b> A coordinator that has lost a write, or has been replaced, knows
 * an earlier member id of this very instance, and fences the present one. Another instance does so again whenever this one has joined.
 *
 * <p>Confined to the membership's thread.
 */
final class InstanceFences {
    private static final int PROOF = 3;
    private static final Duration MAX_GAP = Duration.ofMinutes(1);

    private final Clock clock;
    private boolean hasJoined = true;
    private int inARow;
    private long lastMs;

    InstanceFences(Clock clock) {
        this.clock = clock;
    }

    void joined() {
        hasJoined = true;
    }

    /** Notes a fence, and returns whether another instance is proven. */
    boolean provesAnother() {
        if (hasJoined) {
            hasJoined = false;
            long nowMs = clock.monotonicMs();
            inARow = nowMs - lastMs > MAX_GAP.toMillis() ? 1 : inARow + 1;
            lastMs = nowMs;
        }
        return inARow >= PROOF;
    }
}
