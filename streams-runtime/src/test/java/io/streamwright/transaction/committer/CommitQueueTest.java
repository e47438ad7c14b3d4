package io.streamwright.transaction.committer;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.LogRecord;
import io.streamwright.loop.Signal;
import io.streamwright.loop.SteppedLoop;
import io.streamwright.processor.TaskId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class CommitQueueTest {
    private static final int SPARE = SharedCommitters.MIN_COUNT - 1;

    private final AtomicLong nowMs = new AtomicLong();
    private final List<Signal> committers =
            Stream.generate(Signal::new).limit(SharedCommitters.MIN_COUNT).toList();
    private final CommitQueue queue =
            new CommitQueue(Gathering::new, new AppendCost(), MainLanes.Limits.UNDIVIDED, nowMs::get, committers);

    @Test
    void bothUsualCommittersAreBlocked_theOthersAreNeededAfterTheStallLimit() {
        queue.add(commit(), false);

        assertThat(committers.get(SPARE).take()).as("is woken").isTrue();
        assertThat(queue.neededFromMs(SPARE)).isEqualTo(StallLimit.MIN_MS);
        nowMs.set(StallLimit.MIN_MS);
        assertThat(queue.take(SPARE, nowMs.get())).isNotNull();
        assertThat(queue.neededCommitters()).isEqualTo(SharedCommitters.MIN_COUNT);
    }

    @Test
    void usualCommitterBecomesIdleInTime_theOthersAreNotNeeded() {
        queue.add(commit(), false);

        nowMs.set(StallLimit.MIN_MS - 1);
        assertThat(queue.take(1, nowMs.get())).isNotNull();

        assertThat(queue.neededFromMs(SPARE)).isEqualTo(SteppedLoop.NEVER);
    }

    @Test
    void mainLaneIsAlwaysDue_theOnlyIdleCommitterAlsoServesTheOtherLanes() {
        queue.add(commit(), false);
        queue.finish(queue.take(0, 0), List.of());
        TaskCommit alone = commit();

        queue.add(commit(), false);
        queue.add(alone, true);

        assertThat(queue.take(0, 0).commits).containsExactly(alone);
    }

    @Test
    void manyCommitsWaitForAStalledPartition_oneTransactionTakesOnlyWhatFitsItsTime() {
        var output = new TopicPartition("out", 0);
        var cost = new AppendCost();
        var limited = new CommitQueue(
                Gathering::new, cost, new MainLanes.Limits(1, cost.cautiousNanosOf(2)), nowMs::get, committers);
        limited.add(commit(output), false);
        Bundle stalled = limited.take(0, 0);
        limited.stalled(stalled, Set.of(output));
        Stream.generate(() -> commit(output)).limit(5).forEach(commit -> limited.add(commit, false));

        limited.finish(stalled, stalled.commits);

        assertThat(limited.take(0, 0).commits).hasSize(2);
    }

    /** Has a record for each output. */
    private static TaskCommit commit(TopicPartition... outputs) {
        var records = new RecordBuffer(
                new TaskId(0, 0), new BufferBudget(1 << 20, Duration.ofSeconds(1), Path.of("unused")), partition ->
                        (timestamp, key, value, headers) -> {});
        for (TopicPartition output : outputs) {
            records.append(output, 0, null, new byte[1], LogRecord.NO_HEADERS);
        }
        return new TaskCommit(
                new TaskId(0, 0), records, Map.of(new TopicPartition("in", 0), new OffsetAndMetadata(1)), 0);
    }
}
