package io.streamwright.transaction.committer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.CommitResult;
import io.streamwright.log.LogRecord;
import io.streamwright.log.WriterLoad;
import io.streamwright.processor.TaskId;
import io.streamwright.transaction.TaskWriter;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnstableOffsetCommitException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Single situations of the committers, on simulated brokers. */
class CommitterTest {
    private static final TopicPartition OUTPUT = new TopicPartition("out", 0);
    private static final TopicPartition SIDE = new TopicPartition("side", 0);

    @TempDir
    Path directory;

    private final SimulatedBrokers brokers = new SimulatedBrokers(new Random(1));

    @Test
    void groupTooLargeForTheTimeout_isHalved_andNoTaskIsToldToShrink() {
        SimulatedInstance instance = join(0);
        brokers.msPerRecord = SimulatedBrokers.TRANSACTION_TIMEOUT_MS / 6;
        List<TaskWriter> writers =
                IntStream.range(0, 8).mapToObj(task -> sealed(instance, task)).toList();

        for (CompletableFuture<?> commit :
                writers.stream().map(CommitterTest::retried).toList()) {
            runUntil(commit::isDone, instance);
            assertThat(commit).isCompleted();
        }
        assertThat(brokers.committedValues(OUTPUT)).hasSize(8).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @CsvSource({"40, false", "60, true"})
    void workerThatIsStillSealing_keepsTheGroupOpen_forALimitedTime(int tasks, boolean isSent) {
        SimulatedInstance instance = join(0);
        run(instance);
        var unusedWorker = instance.committers.attend(() -> {});

        for (int task = 0; task < tasks; task++) {
            var unused = sealed(instance, task).commit();
            long nextMs = brokers.nowMs() + 5;
            runUntil(() -> brokers.nowMs() >= nextMs, instance);
        }

        assertThat(brokers.recordsIn(OUTPUT) > 0).isEqualTo(isSent);
    }

    @Test
    void oneCommitTooLargeForTheTimeout_isToldToShrink_onlyAfterASecondAttempt() {
        SimulatedInstance instance = join(0);
        brokers.msPerRecord = SimulatedBrokers.TRANSACTION_TIMEOUT_MS / 6;
        TaskWriter writer = sealed(instance, 0, "in", Collections.nCopies(8, OUTPUT));

        assertThat(failureOf(writer.commit(), instance)).isInstanceOf(TimeoutException.class);
        assertThat(failureOf(writer.commit(), instance))
                .isInstanceOf(TransactionAbortableException.class)
                .hasCauseInstanceOf(TimeoutException.class);
    }

    @Test
    void partitionUnavailable_onlyItsWriterWaits_andIsNeverToldToShrink() {
        SimulatedInstance instance = join(0);
        brokers.offline.add(SIDE);
        TaskWriter waiting = sealed(instance, 0, "in", List.of(OUTPUT, SIDE));
        CompletableFuture<?> first = waiting.commit();
        CompletableFuture<?> other = sealed(instance, 1).commit();

        runUntil(other::isDone, instance);
        assertThat(other).isCompleted();
        assertThat(first).isNotDone();
        int records = brokers.recordsIn(OUTPUT);

        assertThat(failureOf(first, instance)).isInstanceOf(TimeoutException.class);
        assertThat(failureOf(waiting.commit(), instance)).isInstanceOf(TimeoutException.class);
        assertThat(brokers.recordsIn(OUTPUT))
                .as("records that hold back readers")
                .isEqualTo(records);

        brokers.offline.clear();
        runUntil(retried(waiting)::isDone, instance);
        assertThat(brokers.committedValues(OUTPUT)).containsExactly("1", "0");
    }

    @Test
    void partitionUnavailableForAllCommits_theProducerIsKept() {
        SimulatedInstance instance = join(0);
        run(instance);
        brokers.offline.add(OUTPUT);
        brokers.after(SimulatedBrokers.TRANSACTION_TIMEOUT_MS * 3 / 4, brokers.offline::clear);

        var both = CompletableFuture.allOf(
                sealed(instance, 0).commit(), sealed(instance, 1).commit());
        runUntil(both::isDone, instance);

        assertThat(both).isCompleted();
        assertThat(brokers.producersOpened).isEqualTo(SharedCommitters.COUNT);
    }

    @Test
    void partitionRecoversWhileAnotherFails_aCommitThatNeedsOnlyTheFirstIsNotHeldUp() {
        SimulatedInstance instance = join(0);
        run(instance);
        brokers.offline.add(OUTPUT);
        TaskWriter recovering = sealed(instance, 1);
        TaskWriter failing = sealed(instance, 0, "in", List.of(OUTPUT, SIDE));
        CompletableFuture<?> timedOut = recovering.commit();
        var unused = failing.commit();
        assertThat(failureOf(timedOut, instance)).isInstanceOf(TimeoutException.class);

        brokers.offline.remove(OUTPUT);
        brokers.offline.add(SIDE);
        CompletableFuture<?> recovered = recovering.commit();
        CompletableFuture<?> failed = failing.commit();
        runUntil(recovered::isDone, instance);

        assertThat(recovered).isCompleted();
        assertThat(failed).isNotDone();
        assertThat(failureOf(failed, instance)).isInstanceOf(TimeoutException.class);
    }

    @Test
    void somePartitionIsSlowInEveryTransaction_theGroupIsGivenUpOnce() {
        SimulatedInstance instance = join(0);
        run(instance);
        brokers.lastPartitionDelayMs = SimulatedBrokers.TRANSACTION_TIMEOUT_MS * 3 / 4;

        var all = CompletableFuture.allOf(IntStream.range(0, 8)
                .mapToObj(task -> sealed(instance, task, "in", List.of(new TopicPartition("out", task))))
                .map(TaskWriter::commit)
                .toArray(CompletableFuture<?>[]::new));
        runUntil(all::isDone, instance);

        assertThat(all).isCompleted();
        assertThat(brokers.producersOpened).isEqualTo(SharedCommitters.COUNT + 1);
    }

    @Test
    void inputDeleted_onlyItsTaskIsTold() {
        SimulatedInstance instance = join(0);
        brokers.deleted.add("gone");
        CompletableFuture<?> orphan =
                sealed(instance, 0, "gone", List.of(OUTPUT)).commit();
        CompletableFuture<?> other = sealed(instance, 1).commit();

        assertThat(failureOf(orphan, instance)).isInstanceOf(UnknownTopicOrPartitionException.class);
        runUntil(other::isDone, instance);

        assertThat(other).isCompleted();
        assertThat(brokers.committedValues(OUTPUT)).containsExactly("1");
    }

    @Test
    void instanceDropsOutWithAnOpenTransaction_anotherEndsItBeforeTheTimeout() {
        SimulatedInstance victim = join(0);
        SimulatedInstance survivor = join(1);
        run(victim, survivor);
        var unused = sealed(victim, 0).commit();
        runUntil(() -> !isStable(), victim);
        long killedMs = brokers.nowMs();

        brokers.members.remove(victim.joinedAs);
        survivor.assign(++brokers.generation, Set.of());
        runUntil(this::isStable, survivor);

        assertThat(brokers.nowMs() - killedMs).isLessThan(SimulatedBrokers.TRANSACTION_TIMEOUT_MS / 2);
    }

    private boolean isStable() {
        try {
            return brokers.stableOffsets(List.of(new TopicPartition("in", 0))).isEmpty();
        } catch (UnstableOffsetCommitException pending) {
            return false;
        }
    }

    private SimulatedInstance join(int number) {
        var instance = new SimulatedInstance(number, brokers, SimulatedInstance.Defect.NONE, directory);
        instance.joinedAs = "instance" + number + "/1";
        brokers.members.add(instance.joinedAs);
        instance.assign(brokers.generation, Set.of());
        runUntil(() -> !instance.hasPendingAssignment(), instance);
        return instance;
    }

    private static TaskWriter sealed(SimulatedInstance instance, int task) {
        return sealed(instance, task, "in", List.of(OUTPUT));
    }

    private static TaskWriter sealed(SimulatedInstance instance, int task, String input, List<TopicPartition> outputs) {
        TaskWriter writer = instance.committers.writerFor(new TaskId(0, task), WriterLoad.UNKNOWN);
        byte[] value = Integer.toString(task).getBytes(UTF_8);
        outputs.forEach(output -> writer.append(output, 0, null, value, LogRecord.NO_HEADERS));
        writer.addOffsets(Map.of(new TopicPartition(input, task), new OffsetAndMetadata(1)), true);
        return writer;
    }

    private Throwable failureOf(CompletableFuture<?> commit, SimulatedInstance instance) {
        runUntil(commit::isDone, instance);
        assertThat(commit).isCompletedExceptionally();
        return commit.handle((result, failure) -> failure).join();
    }

    /** Commits, and repeats that after retriable errors as the default handler does. */
    private static CompletableFuture<CommitResult> retried(TaskWriter writer) {
        return writer.commit()
                .exceptionallyCompose(error ->
                        error instanceof TimeoutException ? retried(writer) : CompletableFuture.failedFuture(error));
    }

    private void run(SimulatedInstance... instances) {
        long endMs = brokers.nowMs() + 1_000;
        runUntil(() -> brokers.nowMs() >= endMs, instances);
    }

    private void runUntil(BooleanSupplier done, SimulatedInstance... instances) {
        while (!done.getAsBoolean()) {
            assertThat(brokers.nowMs()).as("simulated time").isLessThan(60_000);
            brokers.advance(1);
            Arrays.stream(instances).forEach(instance -> instance.step(false));
        }
    }
}
