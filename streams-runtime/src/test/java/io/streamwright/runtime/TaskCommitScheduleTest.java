package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.Topology;
import io.streamwright.task.Task;
import java.nio.file.Path;
import java.util.Collections;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TaskCommitScheduleTest {
    private AppHarness harness;
    private ManualCommitApp app;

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
    void caughtUpTask_commitsAtOnce_thenAfterAFifthOfTheInterval() {
        start(1, "commit.interval.ms", "100");
        write(1);
        assertThat(commitsAfter(0)).isEqualTo(1);
        app.advance(5);
        app.sendCommits();

        write(1);

        assertThat(commitsAfter(14)).isZero();
        assertThat(commitsAfter(1)).isEqualTo(1);
    }

    @Test
    void longInterval_isNeverShortened_andRunsDuringThePreviousCommit() {
        start(1, "commit.interval.ms", "101");
        write(1);
        assertThat(commitsAfter(100)).isZero();
        assertThat(commitsAfter(1)).isEqualTo(1);

        write(1);
        assertThat(commitsAfter(60)).isEqualTo(1);
        app.sendCommits();

        assertThat(commitsAfter(40)).isZero();
        assertThat(commitsAfter(1)).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"10000, 1000", "500, 100"})
    void commitsInFlight_areLimited_butDelayOthersForABoundedTime(String timeoutMs, long maxDelayMs) {
        start(20, "commit.interval.ms", "100", "producer.transaction.timeout.ms", timeoutMs);
        write(500);

        assertThat(commitsAfter(99)).as("early").isEqualTo(2);
        assertThat(commitsAfter(1)).as("due").isEqualTo(16);
        assertThat(commitsAfter(maxDelayMs - 1)).isEqualTo(16);
        assertThat(commitsAfter(1)).as("overdue").isEqualTo(20);
    }

    @Test
    void laggingWorker_startsOneSmallCommitPerShortInterval() {
        start(4, "commit.interval.ms", "100");
        write(500);
        harness.write(
                "in", Collections.nCopies(200_000, new ProducerRecord<>("in", null, 0L, "one key", "x".repeat(50))));
        while (app.stepped().tasks().stream().anyMatch(Task::isIdle)) {
            assertThat(app.stepped().step()).isTrue();
        }

        for (int commits = 1; commits <= 2; commits++) {
            app.advance(100);
            app.stepped().step();
            assertThat(app.commitsInFlight()).isEqualTo(commits);
        }
    }

    @Test
    void laggingWorker_limitsItsCommitRate_untilItHasCaughtUp() {
        start(12, "commit.interval.ms", "200");
        write(500);
        app.run();
        harness.write(
                "in", Collections.nCopies(100_000, new ProducerRecord<>("in", null, 0L, "one key", "x".repeat(50))));

        app.advance(200);
        app.stepped().step();

        assertThat(app.commitsInFlight()).isEqualTo(8);
        assertThat(commitsAfter(0)).isEqualTo(12);
    }

    private void start(int partitions, String... settings) {
        harness.createTopic("in", partitions);
        app = new ManualCommitApp(new Topology().addSource("source", "in"), harness.settings(settings), harness.log());
        app.run();
    }

    private void write(int keys) {
        harness.write(
                "in",
                IntStream.range(0, keys)
                        .mapToObj(key -> new ProducerRecord<>("in", null, 0L, "key" + key, ""))
                        .toList());
    }

    private int commitsAfter(long ms) {
        app.run();
        app.advance(ms);
        app.run();
        return app.commitsInFlight();
    }
}
