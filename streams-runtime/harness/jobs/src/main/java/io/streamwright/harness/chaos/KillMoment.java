package io.streamwright.harness.chaos;

import java.time.Duration;
import java.util.SplittableRandom;

/**
 * The time at which to kill a process.
 *
 * @param duringStart if true, the delay counts from process start, to hit log and store recovery; if false, from the
 *     first progress line, to hit producing, processing and committing
 */
record KillMoment(boolean duringStart, Duration delay) {
    private static final double SHARE_DURING_START = 0.25;
    private static final int MAX_START_MS = 1_500;
    private static final int MAX_WORK_MS = 3_000;

    static KillMoment draw(SplittableRandom random) {
        boolean duringStart = random.nextDouble() < SHARE_DURING_START;
        return new KillMoment(
                duringStart, Duration.ofMillis(1 + random.nextInt(duringStart ? MAX_START_MS : MAX_WORK_MS)));
    }
}
