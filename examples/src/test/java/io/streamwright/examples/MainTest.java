package io.streamwright.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.streamwright.cli.launch.Launcher;
import io.streamwright.errors.StreamsException;
import io.streamwright.errors.TopologyException;
import io.streamwright.examples.CommandLine.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Command;

final class MainTest {
    @TempDir
    Path home;

    @Test
    void noJob_listsTheJobsOneLineEach() {
        Outcome outcome = CommandLine.run(home);
        assertThat(outcome.exitCode()).isZero();

        assertThat(outcome.out())
                .contains(
                        "word-count    Counts",
                        "ledger        Processes",
                        "handlers      Injects",
                        "dead-letters  Sends",
                        "orders        Calls",
                        "quakes        Aggregates",
                        "flights       Compares",
                        "cdc           Joins",
                        "reset         Resets",
                        "compare       Compares",
                        "switch        Retires",
                        "clear-up      Deletes");
    }

    @Test
    void deadLettersWithASubcommand_isTheToolAndNotTheJob() {
        assertThat(CommandLine.run(home, "dead-letters", "replay", "--help").out())
                .contains("--source-topic");
    }

    @Test
    void mistypedJob_getsASuggestion() {
        Outcome outcome = CommandLine.run(home, "wordcount");

        assertThat(outcome.err())
                .contains("unknown command 'wordcount'", "ledger, handlers", "Did you mean word-count?");
        assertThat(outcome.exitCode()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"word-count", "ledger", "dead-letters", "quakes", "flights", "cdc"})
    void help_explainsEveryOption(String job) {
        Outcome outcome = CommandLine.run(home, job, "--help");
        assertThat(outcome.exitCode()).isZero();
        assertThat(outcome.out()).contains("Usage: examples/run " + job, "--data=DIR", "--workers=N", "--help");
        assertThat(outcome.err()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"word-count", "ledger", "handlers", "dead-letters", "quakes", "flights", "cdc", "reset"})
    void unknownOption_isNamed(String job) {
        Outcome outcome = CommandLine.run(home, job, "--colour", "red");
        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).startsWith(job + ": Unknown option").contains("--colour", "--help");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--workers", "--partitions", "--payments", "--accounts", "--rate"})
    void negativeNumber_isRefusedBeforeAnythingIsDone(String option) {
        Outcome outcome = CommandLine.run(home, "ledger", option, "-2");
        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err())
                .startsWith("ledger: " + option + " takes a whole number from ")
                .contains("not '-2'");
        assertThat(outcome.err().lines()).hasSize(1);
    }

    @Test
    void dataDirectoryThatIsAFile_isNamed() throws IOException {
        Path file = Files.writeString(home.resolve("file"), "text");
        assertUsage(
                CommandLine.run(home, "ledger", "--data", file.toString()),
                "ledger: data directory " + file + " is a file; specify a directory");
    }

    @Test
    void dataDirectoryThatCannotBeMade_isNamed() throws IOException {
        Path below = Files.writeString(home.resolve("file"), "text").resolve("data");
        Outcome outcome = CommandLine.run(home, "ledger", "--data", below.toString());
        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err())
                .startsWith("ledger: data directory " + below + " cannot be written to (")
                .endsWith("choose another with --data DIR" + System.lineSeparator());
        assertThat(outcome.err().lines()).hasSize(1);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "no POSIX permissions")
    void dataDirectoryWithoutPermission_isNamed() throws IOException {
        Path directory = Files.createDirectory(home.resolve("locked"));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("r-xr-xr-x"));
        assumeFalse(Files.isWritable(directory), "this user may write anywhere");
        assertUsage(
                CommandLine.run(home, "ledger", "--data", directory.toString()),
                "ledger: data directory " + directory
                        + " cannot be written to (permission denied); choose another with --data DIR");
    }

    @Test
    void failingJob_isExplainedInOneMessageWithAllCauses() {
        FailingJob job =
                new FailingJob(new StreamsException("task 0_1 failed", new IllegalStateException("disk\nis full")));
        Outcome outcome = job.launch();
        assertThat(outcome.exitCode()).isEqualTo(1);
        assertThat(outcome.err().lines())
                .containsExactly(
                        "failing failed: task 0_1 failed: IllegalStateException: disk; is full",
                        "(--verbose shows the stack trace)");
    }

    @Test
    void malformedTopology_isExplainedInOneMessage() {
        FailingJob job = new FailingJob(new TopologyException("processor debit has an unknown parent: requests"));
        Outcome outcome = job.launch();
        assertThat(outcome.exitCode()).isEqualTo(1);
        assertThat(outcome.err()).contains("processor debit has an unknown parent: requests");
    }

    @Test
    void failingJobWithVerbose_showsTheStackTraceBehindTheMessage() {
        FailingJob job = new FailingJob(new IllegalStateException("broken"));
        Outcome outcome = job.launch("--verbose");
        assertThat(outcome.exitCode()).isEqualTo(1);
        assertThat(outcome.err())
                .startsWith("failing failed: IllegalStateException: broken")
                .contains("\tat io.streamwright");
    }

    private static void assertUsage(Outcome outcome, String message) {
        assertThat(outcome.err().lines()).containsExactly(message);
        assertThat(outcome.exitCode()).isEqualTo(2);
    }

    /** Fails as it is told to. */
    @Command(name = "failing")
    private record FailingJob(RuntimeException failure) implements Runnable {
        Outcome launch(String... args) {
            return CommandLine.capture("", streams -> Launcher.run(new picocli.CommandLine(this), streams, args));
        }

        @Override
        public void run() {
            throw failure;
        }
    }
}
