package io.streamwright.harness.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.examples.CommandLine;
import io.streamwright.examples.CommandLine.Outcome;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HarnessJobsTest {
    @TempDir
    Path home;

    @Test
    void noJobOrAnUnknownOne_listsTheHarnessJobsWithTheExamples() {
        assertThat(CommandLine.run(home).out())
                .contains("word-count    Counts", "chaos         Kills", "broker        Runs");
        assertThat(CommandLine.run(home, "nothing").err()).contains("word-count, ledger", "chaos, broker");
    }

    @Test
    void helpOfChaos_explainsEveryOption() {
        Outcome outcome = CommandLine.run(home, "chaos", "--help");
        assertThat(outcome.exitCode()).isZero();
        assertThat(outcome.out()).contains("Usage: examples/run chaos", "--data=DIR", "--workers=N", "--help");
        assertThat(outcome.err()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"chaos", "broker"})
    void unknownOption_isNamed(String job) {
        Outcome outcome = CommandLine.run(home, job, "--colour", "red");
        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).startsWith(job + ": Unknown option").contains("--colour", "--help");
    }
}
