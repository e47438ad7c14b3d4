package io.streamwright.runtime;

import static io.streamwright.runtime.AppHarness.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.TransactionErrorHandler;
import io.streamwright.errors.TransactionErrorResponse;
import io.streamwright.task.Task;
import io.streamwright.testing.Fault;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import io.streamwright.testing.Warnings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With {@code auto.offset.reset=latest}, a task commits the start that it has chosen, so that no later start passes over records. */
final class LatestOffsetTest {
    private final FaultyLog log = new FaultyLog();

    private AppHarness harness;
    private Properties settings;

    @BeforeEach
    void writeOldRecord(@TempDir Path directory) {
        harness = new AppHarness(directory, log);
        settings = harness.settings("auto.offset.reset", "latest");
        List.of("in", "out").forEach(topic -> harness.createTopic(topic, 1));
        harness.write("in", "old", "1");
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @Test
    void applicationIsPaused_commitsItsStartBeforeItCountsAsCaughtUp() throws InterruptedException {
        settings.put("commit.interval.ms", "120000");
        settings.put("producer.transaction.timeout.ms", "600000");
        try (StreamsApp app = harness.app(passing(), settings)) {
            app.pause();
            app.start();

            assertThat(app.awaitCaughtUp(LONG)).isTrue();
            assertThat(harness.log().topics().lastCommittedOffsets("app")).hasSize(1);
        }
        assertThatNextStartGetsANewRecord();
    }

    @Test
    void firstCommitFails_closeCommitsTheStart() throws InterruptedException {
        assertThat(warningsOfCloseAfter(failingCommits(1, ErrorCategory.ABORTABLE)))
                .isEmpty();

        assertThatNextStartGetsANewRecord();
    }

    @Test
    void allCommitsFail_closeTriesOnceAndWarns() {
        Fault fault = failingCommits(1_000, ErrorCategory.ABORTABLE);

        assertThat(warningsOfCloseAfter(fault)).singleElement().asString().contains("start offsets");
        assertThat(fault.fired()).isEqualTo(2);
    }

    @Test
    void commitWaitsForItsRetry_closeGivesUpAndWarns() {
        Fault fault = failingCommits(1_000, ErrorCategory.PRODUCER_RETRIABLE);

        assertThat(warningsOfCloseAfter(fault)).singleElement().asString().contains("start offsets");
    }

    private Fault failingCommits(int times, ErrorCategory category) {
        return log.at(LogCall.COMMIT).ofWriter("app-0_0").times(times).fail(() -> category.exception("test", null));
    }

    private List<String> warningsOfCloseAfter(Fault fault) {
        TransactionErrorHandler patient = error -> (error.category() == ErrorCategory.ABORTABLE
                        ? TransactionErrorResponse.abortAndRewind()
                        : TransactionErrorResponse.retry())
                .withBackoff(Duration.ofHours(1));
        settings.put("transaction.error.handler", patient);
        try (StreamsApp app = harness.app(passing(), settings)) {
            app.start();
            await().atMost(LONG)
                    .until(() -> fault.fired() == 1
                            && app.status().tasks().stream()
                                    .anyMatch(task -> task.waitingFor().kind() == Wait.Kind.BACKOFF));
            return Warnings.of(Task.class, () -> assertThat(app.close(LONG)).isTrue());
        }
    }

    private void assertThatNextStartGetsANewRecord() throws InterruptedException {
        harness.write("in", "new", "2");
        harness.runToEnd(passing(), "auto.offset.reset", "latest");

        assertThat(harness.read("out")).containsExactly("new=2@0");
    }

    private static Topology passing() {
        var builder = new StreamsBuilder();
        builder.stream("in").to("out");
        return builder.build();
    }
}
