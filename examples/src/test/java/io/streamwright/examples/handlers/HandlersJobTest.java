package io.streamwright.examples.handlers;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.examples.CommandLine;
import io.streamwright.examples.CommandLine.Outcome;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class HandlersJobTest {
    private static Outcome outcome;

    @BeforeAll
    @Timeout(120)
    static void runTheJob(@TempDir Path home) {
        outcome = CommandLine.run(home, "handlers");
    }

    @Test
    void allFaults_everyReadingIsCountedOnce() {
        assertThat(outcome.err()).isEmpty();
        assertThat(outcome.exitCode()).isZero();
        assertThat(outcome.out()).contains("ok: 13 readings gave 13 counts");
    }

    @Test
    void errorOfEachCategory_showsTheAnswerAndThePositionsOfBothTasks() {
        assertThat(rows())
                .containsSubsequence(
                        "PRODUCER_RETRIABLE | RETRY | 2 / 1 | 3 / 2 | no rewind | 4 / 2 | 1 -> 2",
                        "PRODUCER_REFRESH_RETRIABLE | RETRY | 4 / 2 | 5 / 3 | no rewind | 6 / 3 | 2 -> 3",
                        "ABORTABLE | ABORT_AND_REWIND | 6 / 3 | 7 / 4 | 6 / 3 | 8 / 4 | 3 -> 4",
                        "APPLICATION_RECOVERABLE | ABORT_AND_REWIND | 8 / 4 | 9 / 5 | 8 / 4 | 10 / 5 | 4 -> 5",
                        "INVALID_CONFIGURATION | SHUTDOWN_CLIENT | 10 / 5 | 11 / 6 | 10 / 5 | 12 / 6 | stops too");
    }

    @Test
    void responseToAMarkerIsLost_onlyThatMarkerIsResentAndTheTransactionCompletes() {
        assertThat(rows())
                .containsSequence(
                        "PREPARE_COMMIT | coordinator epoch 1 sends 3 markers: written",
                        "PREPARE_COMMIT | coordinator epoch 1 sends 1 marker: acknowledged, and not written again",
                        "COMPLETE_COMMIT | task 0_1 has gone from 12 / 6 to 14 / 7");
    }

    @Test
    void coordinatorRestartsInPrepare_itsSuccessorCompletesTheTransaction() {
        assertThat(rows())
                .containsSequence(
                        "PREPARE_COMMIT | coordinator epoch 1 sends 3 markers: written",
                        "PREPARE_COMMIT | coordinator epoch 2 sends 3 markers: acknowledged, and not written again",
                        "COMPLETE_COMMIT | task 0_1 has gone from 14 / 7 to 16 / 8");
    }

    @Test
    void wholeOutput_fitsAScreen() {
        assertThat(outcome.out().lines()).hasSizeLessThanOrEqualTo(30).allMatch(line -> line.length() <= 100);
    }

    private static List<String> rows() {
        return outcome.out()
                .lines()
                .map(line -> line.strip().replaceAll(" {2,}", " | "))
                .toList();
    }
}
