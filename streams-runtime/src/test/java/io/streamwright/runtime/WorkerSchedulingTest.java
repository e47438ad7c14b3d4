package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.testing.FaultyLog;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a worker shares its time, input buffer and commits among tasks. Processing advances a manual clock. */
@Tag("slow")
class WorkerSchedulingTest {
    private static final long SLOW_RECORD_MS = 140;

    private final FaultyLog faults = new FaultyLog();

    private AppHarness harness;
    private ManualCommitApp app;
    private int slowRecords;
    private int fastRecords;

    @BeforeEach
    void openLog(@TempDir Path directory) {
        harness = new AppHarness(directory);
    }

    @AfterEach
    void close() {
        app.close();
        harness.close();
    }

    @Test
    void recordOfAnotherTopic_doesNotWaitForASlowBacklog() {
        start(1, 100);
        write("slow", 200, "");
        runUntil(() -> slowRecords == 3);

        write("fast", 1, "");
        runUntil(() -> !harness.read("out").isEmpty());

        assertThat(slowRecords).isLessThanOrEqualTo(5);
    }

    @Test
    void responseInEveryIteration_doesNotStarveReading() {
        start(1, 0);
        write("fast", 200, "");
        runUntil(() -> fastRecords == 3);

        write("slow", 1, "");
        runUntil(() -> slowRecords == 1);

        assertThat(fastRecords).isLessThanOrEqualTo(4);
    }

    @Test
    void tasksWithSlowAndFastRecords_getEqualTime() {
        start(1, 100);
        write("slow", 200, "");
        write("fast", 5_000, "");

        runUntil(() -> slowRecords == 10);

        assertThat((long) fastRecords).isBetween(9 * SLOW_RECORD_MS, 10 * SLOW_RECORD_MS);
    }

    @Test
    void pauseInTheTurnOfATaskWithLittleWork_costsItNoTurn() {
        start(1, 100);
        for (int records = 0; records < 10; records++) {
            write("fast", 1, "");
            app.run();
        }
        write("fast", 1, "paused");
        runUntil(() -> fastRecords == 11);

        write("fast", 1, "");
        app.stepped().step();

        assertThat(fastRecords).isEqualTo(12);
    }

    @Test
    void dueCommit_doesNotWaitForTheEndOfALongIteration() {
        start(8, 100);
        write("slow", 200, "");
        write("fast", 1, "");
        long startMs = app.nowMs();

        app.stepped().step();

        assertThat(slowRecords).isEqualTo(8);
        assertThat(app.task().isCommitting()).as("the fast task").isTrue();
        assertThat((app.task().status().callSentMs() - startMs) / SLOW_RECORD_MS)
                .as("slow records before its commit")
                .isEqualTo(1);
    }

    @Test
    void backlogOfLargeRecords_isBufferedWithinAByteLimit_andProcessedOnce() {
        start(2, 100);
        write("slow", 200, "x".repeat(500_000));

        runUntil(() -> {
            assertThat(app.stepped().tasks().stream()
                            .mapToLong(task -> task.inputs().queues().bytes())
                            .sum())
                    .isLessThan(64L << 20);
            return slowRecords >= 200;
        });
        app.finish();

        assertThat(slowRecords).isEqualTo(200);
    }

    private void start(int slowPartitions, long commitIntervalMs) {
        harness.createTopic("fast", 1);
        harness.createTopic("slow", slowPartitions);
        harness.createTopic("out", 1);
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("fast")
                .peek((key, value) -> {
                    fastRecords++;
                    app.advance("paused".equals(value) ? 30 : 1);
                })
                .to("out");
        builder.stream("slow").foreach((key, value) -> {
            slowRecords++;
            app.advance(SLOW_RECORD_MS);
        });
        app = new ManualCommitApp(
                builder.build(),
                harness.settings("commit.interval.ms", Long.toString(commitIntervalMs)),
                faults.wrap(harness.log()));
        app.run();
    }

    private void write(String topic, int count, String value) {
        harness.write(
                topic,
                IntStream.range(0, count)
                        .mapToObj(index -> new ProducerRecord<>(topic, null, 0L, "key" + index, value))
                        .toList());
    }

    private void runUntil(BooleanSupplier done) {
        for (int round = 0; !done.getAsBoolean(); round++) {
            assertThat(round).isLessThan(20_000);
            app.stepped().step();
            app.sendCommits();
        }
    }
}
