package io.streamwright.task.time;

import static io.streamwright.task.time.Watermark.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.streamwright.topology.OperatorWork;
import java.util.Arrays;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The arithmetic of {@link Watermark}, one rule at a time. */
class WatermarkRulesTest {
    private static final long NO_LIMIT = Long.MAX_VALUE;
    private static final Set<TopicPartition> ONE_SOURCE = Set.of(new TopicPartition("in", 0));

    /** The components differ, so that a mix-up shows. */
    private static final Watermark EDGE = new Watermark(100, 110, 110, 120, 90, 95, 7, 8, 9, true, ONE_SOURCE);

    @Test
    void edgesThatNoInputReaches_areIgnored() {
        assertThat(merge(null, EDGE, null)).isEqualTo(EDGE);
        assertThat(merge(null, null)).isNull();
    }

    @Test
    void twoEdges_giveTheLowestTimesAndTheGreatestDistances() {
        var other = new Watermark(60, 60, 60, 130, 50, 55, 17, 3, 19, false, ONE_SOURCE);
        var expected = new Watermark(60, 60, 60, 130, 50, 95, 17, 8, 19, false, ONE_SOURCE);

        assertThat(merge(EDGE, other)).isEqualTo(expected);
        assertThat(merge(other, EDGE)).isEqualTo(expected);
        assertThat(merge(EDGE, EDGE).idle()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "1000,  0, 400", // the leader's earlier time, and not its current one
        "1000, 30, 370", // less the edge's own delay
        " 250,  0, 250", // up to the limit
        "1000, 390, 100", // never below its own time
        " 100,  0, 100" // a live edge does not follow
    })
    void silentEdge_followsTheLeaderThatItMeets(long limitMs, long delayMs, long expectedMs) {
        var silent = new Watermark(100, limitMs, limitMs, 100, UNKNOWN, UNKNOWN, 0, 0, delayMs, false, ONE_SOURCE);
        var leader = new Watermark(500, 500, 500, 400, UNKNOWN, UNKNOWN, 0, 0, 0, false, ONE_SOURCE);

        assertThat(merge(silent, leader).timeMs()).isEqualTo(expectedMs);
        assertThat(merge(leader, silent).timeMs()).isEqualTo(expectedMs);
        assertThat(merge(silent).timeMs()).isEqualTo(100);
    }

    @ParameterizedTest
    @CsvSource({"in, 0, 150", "in, 1, 400", "other, 0, 400"})
    void idleEdge_passesAHeldResult_onlyForAnotherSourcePartition(String topic, int partition, long expectedMs) {
        var sources = Set.of(new TopicPartition(topic, partition));
        var idle = new Watermark(100, NO_LIMIT, 150, 100, UNKNOWN, UNKNOWN, 0, 0, 0, true, ONE_SOURCE);
        var leader = new Watermark(500, 500, 500, 400, UNKNOWN, UNKNOWN, 0, 0, 0, true, sources);

        assertThat(merge(idle, leader).timeMs()).isEqualTo(expectedMs);
        assertThat(merge(leader, idle).timeMs()).isEqualTo(expectedMs);
        assertThat(merge(idle, leader).sources()).containsAll(ONE_SOURCE).containsAll(sources);
    }

    @ParameterizedTest
    @CsvSource({
        "-1, -1,  -1,  -1,  -1", // without a record or a floor, the inputs' time closes nothing
        "-1, -1,   3,  -1,  -1", // a lead that exceeds the newest timestamp
        "-1, -1,  50,  -1,  40", // the newest timestamp less the lead
        "-1, -1,  50,  90,  70", // the newest of any task less the shared lead
        "80, -1,  50,  90,  80", // the floor
        "80, 85,  50,  90,  85", // the parent's floor
        "80, 85, 500,  90, 100", // never beyond the slowest input
        "80, 85,  50, 500, 100"
    })
    void timeOfANode_followsItsRecordsUpToTheSlowestInput(
            long floorMs, long parentFloorMs, long newestMs, long sharedNewestMs, long expectedMs) {
        var edge = new Watermark(100, NO_LIMIT, NO_LIMIT, 200, floorMs, parentFloorMs, 10, 20, 0, false, ONE_SOURCE);

        assertThat(edge.timeOf(newestMs, sharedNewestMs)).isEqualTo(expectedMs);
    }

    @Test
    void negativeSharedLead_advancesOnlyNodesThatGotARecordInSomeTask() {
        var edge = new Watermark(100, 100, 100, 100, UNKNOWN, UNKNOWN, 0, -30, 0, false, ONE_SOURCE);

        assertThat(edge.timeOf(UNKNOWN, 50)).isEqualTo(80);
        assertThat(edge.timeOf(UNKNOWN, UNKNOWN)).isEqualTo(UNKNOWN);
        assertThat(edge.timeOf(UNKNOWN, Long.MAX_VALUE)).isEqualTo(100);
    }

    @Test
    void nodeWithoutWork_replacesOnlyTheParentFloor() {
        assertThat(EDGE.behindNode(null, 42))
                .isEqualTo(new Watermark(100, 110, 110, 120, 90, 42, 7, 8, 9, true, ONE_SOURCE));
    }

    @ParameterizedTest
    @CsvSource({"70, true, 70, 70", "105, false, 100, 105", "500, true, 100, 110"})
    void pendingWork_holdsTheTimeAndTheLimit(long pendingMs, boolean isBusy, long timeMs, long limitMs) {
        OperatorWork work =
                Reflection.newProxy(OperatorWork.class, (proxy, method, arguments) -> switch (method.getName()) {
                    case "earliestPendingMs" -> pendingMs;
                    case "isBusy" -> isBusy;
                    default -> throw new UnsupportedOperationException(method.getName());
                });

        assertThat(EDGE.behindNode(work, UNKNOWN))
                .isEqualTo(new Watermark(timeMs, limitMs, limitMs, 120, 90, UNKNOWN, 7, 8, 9, !isBusy, ONE_SOURCE));
    }

    @Test
    void processorThatShiftsTimestamps_shiftsTheTimesButNeverRaisesTheLeader() {
        assertThat(EDGE.behindProcessor(30, false, false))
                .isEqualTo(new Watermark(130, 140, 140, 120, 120, UNKNOWN, 7, 8, 9, true, ONE_SOURCE));
        assertThat(EDGE.behindProcessor(-30, false, false))
                .isEqualTo(new Watermark(70, 80, 80, 90, 60, UNKNOWN, 7, 8, 9, true, ONE_SOURCE));
    }

    @Test
    void shift_keepsAnUnknownFloorAndAnAbsentLimit() {
        var idle = new Watermark(100, NO_LIMIT, NO_LIMIT, UNKNOWN, UNKNOWN, UNKNOWN, 0, 0, 0, true, ONE_SOURCE);

        assertThat(idle.behindProcessor(30, false, false))
                .isEqualTo(
                        new Watermark(130, NO_LIMIT, NO_LIMIT, UNKNOWN, UNKNOWN, UNKNOWN, 0, 0, 0, true, ONE_SOURCE));
        assertThat(idle.behindProcessor(-30, false, false).leaderMs()).isEqualTo(UNKNOWN);
    }

    @Test
    void processorWithAStore_removesTheFloors() {
        assertThat(EDGE.behindProcessor(0, true, false))
                .isEqualTo(new Watermark(100, 110, 110, 120, UNKNOWN, UNKNOWN, 7, 8, 9, true, ONE_SOURCE));
    }

    @Test
    void processorWithAPunctuation_countsOnlyItsOwnRecordsUpToTheLimit() {
        Watermark behind = EDGE.behindProcessor(0, false, true);

        assertThat(behind.timeOf(57, 500)).isEqualTo(50);
        assertThat(behind.timeOf(500, UNKNOWN)).isEqualTo(110);
    }

    private static Watermark merge(Watermark... edges) {
        return Watermark.of(Arrays.asList(edges), edge -> edge);
    }
}
