package io.streamwright.shadow;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.control.Deployment;
import io.streamwright.control.RecordedState;
import io.streamwright.control.StateDescription;
import io.streamwright.task.time.OperatorTime;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Aligns a window and the suppression behind it. A suppression that was empty at its start knows no timestamp until its next record. */
final class TimeAlignmentTest {
    private static final long UNKNOWN = -1;

    @Test
    void suppressionOfTheSlowerSideKnowsNoTimestamp_isRaisedWithoutAQuestion() {
        var alignment = new TimeAlignment(side(1_020, 1_011, 1_000), side(1_020, 1_009, UNKNOWN));

        assertThat(alignment.unmatched).isEmpty();
        assertThat(alignment.forShadow.row(0)).isEqualTo(Map.of("buffer", 1_011L));
    }

    @Test
    void suppressionOfTheFasterSideKnowsNoTimestamp_itsWindowShowsThatTheTimestampsDiffer() {
        var alignment = new TimeAlignment(side(9_020, 9_011, UNKNOWN), side(1_020, 1_009, 1_000));

        assertThat(alignment.unmatched).containsExactly("window");
    }

    @Test
    void bothSuppressionsKnowTheirTimestamps_anEarlierOperatorMayDiffer() {
        var alignment = new TimeAlignment(side(1_030, 1_009, 1_000), side(1_024, 1_009, 1_000));

        assertThat(alignment.unmatched).isEmpty();
    }

    @Test
    void onlyOneSideHasATime_asksIfThatIsTheOriginal() {
        ReportedTimes withTime = side(1_020, 1_011, 1_000);
        ReportedTimes without = side(UNKNOWN, UNKNOWN, UNKNOWN);

        assertThat(new TimeAlignment(without, withTime).unmatched).isEmpty();
        assertThat(new TimeAlignment(withTime, without).unmatched).containsExactly("buffer");
    }

    private static ReportedTimes side(long windowMs, long bufferMs, long newestOfBufferMs) {
        Map<String, StateDescription> stores = Map.of(
                "window", StateDescription.ofNewStore("window"), "buffer", StateDescription.ofNewStore("buffer"));
        var side = new ReportedTimes("app", Deployment.EMPTY.withState(RecordedState.EMPTY.withDescriptions(stores)));
        side.times.put("window", 0, new OperatorTime(windowMs, windowMs, 1, 0, UNKNOWN, UNKNOWN));
        side.times.put("buffer", 0, new OperatorTime(bufferMs, newestOfBufferMs, 2, 1, UNKNOWN, UNKNOWN));
        return side;
    }
}
