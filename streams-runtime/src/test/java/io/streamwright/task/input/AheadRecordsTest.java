package io.streamwright.task.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.loop.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AheadRecordsTest {
    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    private final ManualClock clock = new ManualClock(1_800_000_000_000L);
    private final AheadRecords rule = new AheadRecords(1_000, clock);

    @BeforeEach
    void continueAfterPunctualRecords() {
        rule.rewind(clock.nowMs());
    }

    @Test
    void burstFromOneProducer_doesNotAdvanceTime() {
        for (int record = 0; record < 100_000; record++) {
            assertThat(rule.admit(clock.nowMs() + DAY_MS)).isEqualTo(TaskTime.UNKNOWN);
        }
    }

    @Test
    void ownClockIsBehind_timeFollowsTheWallClock() {
        rule.admit(clock.nowMs() + 5_000);
        clock.advanceMs(5_000);

        assertThat(rule.admit(clock.nowMs() + 5_000)).isEqualTo(clock.nowMs());
    }

    @Test
    void onlyForecastsForAnHour_timeFollowsThemUntilAPunctualRecord() {
        rule.admit(clock.nowMs() + DAY_MS);
        clock.advanceMs(AheadRecords.RECENT_MS);

        assertThat(rule.admit(clock.nowMs() + DAY_MS)).isEqualTo(clock.nowMs() + DAY_MS);
        assertThat(rule.admit(clock.nowMs() + 1_000)).isEqualTo(clock.nowMs() + 1_000);
        assertThat(rule.admit(clock.nowMs() + DAY_MS)).isEqualTo(TaskTime.UNKNOWN);
    }

    @Test
    void onlyMicrosecondsForAnHour_timeDoesNotFollowThem() {
        rule.admit(clock.nowMs() * 1_000);
        clock.advanceMs(AheadRecords.RECENT_MS);

        assertThat(rule.admit(clock.nowMs() * 1_000)).isEqualTo(TaskTime.UNKNOWN);
    }

    @Test
    void firstRecordIsReadAgainAfterAnAbort_isStillNoRun() {
        rule.rewind(TaskTime.UNKNOWN);
        rule.admit(clock.nowMs() + DAY_MS);
        rule.rewind(TaskTime.UNKNOWN);

        assertThat(rule.admit(clock.nowMs() + DAY_MS)).isEqualTo(TaskTime.UNKNOWN);
    }
}
