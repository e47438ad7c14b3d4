package io.streamwright.transaction.committer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.CommitResult;
import io.streamwright.log.LogRecord;
import io.streamwright.processor.TaskId;
import io.streamwright.transaction.TaskWriter;
import java.nio.file.Path;
import java.util.Arrays;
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
import org.apache.kafka.common.errors.UnstableOffsetCommitException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Single situations of the committers, on simulated brokers. */
class CommitterTest {
    private static final TopicPartition OUTPUT = new TopicPartition("out", 0);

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
        TaskWriter writer = instance.committers.writerFor(new TaskId(0, task));
        writer.append(OUTPUT, 0, null, Integer.toString(task).getBytes(UTF_8), LogRecord.NO_HEADERS);
        writer.addOffsets(Map.of(new TopicPartition("in", task), new OffsetAndMetadata(1)), true);
        return writer;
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
