package io.streamwright.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.Async;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.task.Task;
import io.streamwright.transaction.committer.ManualGathering;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The application's clock never reaches its commit interval, so only the schedule under test commits. */
class CommitScheduleTest {
    private static final int TASKS = 3;
    private static final long LONG_INTERVAL_MS = 1_000;

    private final ManualGathering gathering = new ManualGathering();
    private int wakeUps;
    private final CommitSchedule schedule = new CommitSchedule(gathering.attend(() -> wakeUps++), 10_000);

    private AppHarness harness;
    private ManualCommitApp app;
    private List<ScheduledTask> tasks;

    @BeforeEach
    void start(@TempDir Path directory) {
        harness = new AppHarness(directory);
        harness.createTopic("in", TASKS);
        start(new Topology().addSource("source", "in"), "app");
    }

    private void start(Topology topology, String id) {
        app = new ManualCommitApp(
                topology,
                harness.settings("application.id", id, "commit.interval.ms", Long.toString(LONG_INTERVAL_MS)),
                harness.log());
        app.run();
        tasks = app.stepped().tasks().stream()
                .map(task -> new ScheduledTask(task, null, 0, new StandIn()))
                .toList();
    }

    @AfterEach
    void close() {
        app.close();
        harness.close();
    }

    @Test
    void idleTasks_areNeverDue() {
        assertThat(commitsAt(LONG_INTERVAL_MS)).isZero();
        assertThat(schedule.nextDueMs()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void caughtUpWorker_commitsAtOnce_thenAfterHalfAnInterval() {
        process(0);
        commitEvery(100);
        assertThat(commitsAt(0)).isEqualTo(1);

        commitEvery(LONG_INTERVAL_MS);
        process(2);
        commitEvery(100);

        assertThat(commitsAt(49)).isEqualTo(1);
        assertThat(schedule.nextDueMs()).isEqualTo(50);
        assertThat(commitsAt(50)).isEqualTo(2);
    }

    @Test
    void caughtUpWorker_commitsHalfAnIntervalAfterTheLastBundleHasEnded() {
        process(0);
        commitEvery(100);
        gathering.end(400);

        assertThat(commitsAt(449)).isZero();
        assertThat(commitsAt(450)).isEqualTo(1);
    }

    @Test
    void longInterval_isKept_butTasksPastHalfOfItJoinTheBundle() {
        process(0);
        app.advance(500);
        process(1);
        app.advance(1);
        process(2);

        assertThat(commitsAt(999)).isZero();
        assertThat(commitsAt(1_000)).isEqualTo(2);
        assertThat(commitsAt(1_500)).isEqualTo(2);
        assertThat(commitsAt(1_501)).isEqualTo(3);
    }

    @Test
    void laggingWorker_delaysSmallTransactions_byAnIntervalForEachOtherTask() {
        process(0, 1, 2);
        write(0, 100_000);
        app.stepped().step();
        commitEvery(100);

        assertThat(commitsAt(TASKS * 100 - 1)).isZero();
        assertThat(commitsAt(TASKS * 100)).isEqualTo(TASKS);
    }

    @Test
    void bundleInFlight_delaysDueTasks_untilItsEndWakesTheWorker() {
        process(0, 1, 2);
        gathering.send();
        assertThat(commitsAt(LONG_INTERVAL_MS)).isZero();
        assertThat(schedule.nextDueMs()).isEqualTo(Long.MAX_VALUE);

        gathering.end(0);

        assertThat(wakeUps).isEqualTo(1);
        assertThat(commitsAt(LONG_INTERVAL_MS)).isEqualTo(TASKS);
    }

    @Test
    void bundleOfAnotherWorker_isJoinedByTasksThatAreNotDueYet() {
        process(0, 1);
        assertThat(commitsAt(LONG_INTERVAL_MS / 2)).isZero();

        gathering.start();

        assertThat(gathering.awaitsWorkers()).isTrue();
        assertThat(commitsAt(LONG_INTERVAL_MS / 2)).isEqualTo(2);
        assertThat(gathering.awaitsWorkers()).isFalse();
    }

    @Test
    void taskWithACommitInFlight_isReportedOncePerInterval_andWhenTheCommitEnds() {
        ScheduledTask task = tasks.get(0);
        process(0);
        commitsAt(LONG_INTERVAL_MS);

        int reports = reportsOfTurns(task, 250, 100);
        app.finish();

        assertThat(reports).isEqualTo(3);
        assertThat(task.takeReportDue(251, 100)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"100, 26", "300000, 3"})
    void taskWithUncommittedInput_isReportedOncePerInterval_andAtLeastOnceASecond(long intervalMs, int reports) {
        process(0);

        assertThat(reportsOfTurns(tasks.get(0), 2_500, intervalMs)).isEqualTo(reports);
    }

    @ParameterizedTest
    @CsvSource({"true, 17, 33", "false, 40, 40"})
    void manyTasksWithoutInput_joinAFewAtATime_whileInputIsRecent(
            boolean hasInput, int inFirstBundle, int inTwoBundles) {
        app.close();
        harness.createTopic("wide", 40);
        ProcessorSupplier<String, String, Void, Void> punctuating = () -> new Processor<>() {
            @Override
            public void init(ProcessorContext<Void, Void> context) {
                context.schedule(Duration.ofMillis(1), PunctuationType.WALL_CLOCK_TIME, time -> {});
            }

            @Override
            public void process(Record<String, String> record) {}
        };
        start(new Topology().addSource("source", "wide").addProcessor("punctuating", punctuating, "source"), "wide");
        if (hasInput) {
            harness.write("wide", "key", "value");
        }
        app.advance(1);
        app.run();

        assertThat(commitsAt(2 * LONG_INTERVAL_MS)).isEqualTo(inFirstBundle);
        assertThat(commitsAt(2 * LONG_INTERVAL_MS + 50)).isEqualTo(inTwoBundles);
        assertThat(commitsAt(4 * LONG_INTERVAL_MS)).isEqualTo(40);
    }

    @Test
    void resultsOfCalls_joinTheNextBundle_likeInput() {
        app.close();
        harness.createTopic("wide", 40);
        var response = new CompletableFuture<String>();
        var builder = new StreamsBuilder();
        builder.<String, String>stream("wide")
                .mapValuesAsync(
                        (key, value) -> response,
                        Async.<String, String>as("call").withConcurrency(10_000));
        start(builder.build(), "wide");
        harness.write(
                "wide",
                IntStream.range(0, 400)
                        .mapToObj(number -> new ProducerRecord<>("wide", null, 0L, "key" + number, "value"))
                        .toList());
        app.run();
        commitsAt(LONG_INTERVAL_MS);
        app.sendCommits();
        app.run();

        response.complete("result");
        harness.write("wide", "key", "value");
        app.run();

        assertThat(commitsAt(3 * LONG_INTERVAL_MS)).isEqualTo(40);
    }

    @Test
    void taskAtRest_isReportedOnceASecond_andAtOnceWhenItChanges() {
        ScheduledTask task = tasks.get(0);

        assertThat(IntStream.rangeClosed(0, 2_500).filter(timeMs -> task.takeReportDue(timeMs, 100)))
                .containsExactly(0, 1_000, 2_000);
        task.changed();
        assertThat(task.takeReportDue(2_501, 100)).isTrue();
    }

    @Test
    void taskThatLeavesItsRestUnannounced_isReportedAfterOneInterval() {
        ScheduledTask task = tasks.get(0);
        task.takeReportDue(0, 100);

        process(0);

        assertThat(task.takeReportDue(100, 100)).isTrue();
    }

    @Test
    void closedSchedule_isNotAwaited() {
        schedule.close();

        gathering.start();

        assertThat(gathering.awaitsWorkers()).isFalse();
    }

    /** Gives a task a turn every 5 ms, and counts its reports. */
    private static int reportsOfTurns(ScheduledTask task, long untilMs, long intervalMs) {
        int reports = 0;
        for (long timeMs = 0; timeMs <= untilMs; timeMs += 5) {
            task.ranFor(1);
            reports += task.takeReportDue(timeMs, intervalMs) ? 1 : 0;
        }
        return reports;
    }

    private void process(int... partitions) {
        for (int partition : partitions) {
            write(partition, 1);
        }
        app.run();
    }

    private void write(int partition, int records) {
        String key = IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> "key" + number)
                .filter(any -> KeyPartitioner.partition(any.getBytes(UTF_8), TASKS) == partition)
                .findFirst()
                .orElseThrow();
        harness.write("in", Collections.nCopies(records, new ProducerRecord<>("in", null, 0L, key, "x".repeat(50))));
    }

    private void commitEvery(long intervalMs) {
        app.stepped().tasks().forEach(task -> task.commitEvery(intervalMs));
    }

    private long commitsAt(long timeMs) {
        schedule.commitDue(tasks, timeMs);
        return app.stepped().tasks().stream().filter(Task::isCommitting).count();
    }
}
