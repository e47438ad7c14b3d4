package io.streamwright.harness.chaos;

import static io.streamwright.harness.chaos.Fault.Kind.BROKER_PAUSE;
import static io.streamwright.harness.chaos.Fault.Kind.BROKER_RESTART;
import static io.streamwright.harness.chaos.Fault.Kind.KILL;
import static io.streamwright.harness.chaos.Fault.Kind.PAUSE;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.examples.CommandLine;
import io.streamwright.examples.CommandLine.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(180)
@Tag("process")
final class ChaosJobTest {
    @TempDir
    Path home;

    @Test
    void ledgerThatIsKilledTwice_losesAndDoublesNothing() throws IOException {
        Outcome outcome =
                CommandLine.run(home, "chaos", "--kills", "2", "--seed", "4", "--rate", "3000", "--accounts", "100");
        assertThat(outcome.err()).isEmpty();
        assertThat(outcome.out())
                .contains("kill 1 of 2", "kill 2 of 2", "the ledger finished with exit code 0")
                .doesNotContain("FAILED")
                .contains("all checks passed after 2 kills");
        assertThat(outcome.exitCode()).isZero();
        try (Stream<Path> left = Files.list(home.resolve("data/chaos"))) {
            assertThat(left).as("what is left of a run without failures").isEmpty();
        }
    }

    @Test
    void ledgerWithSqlite_isExactToTheCent() {
        Outcome outcome = CommandLine.run(
                home,
                "chaos",
                "--kills=1",
                "--seed=4",
                "--rate=1000",
                "--database=jdbc:sqlite:" + home.resolve("a.db"));
        assertThat(outcome.out()).contains(" postings, 0 balances differ", "all checks passed after 1 kills");
    }

    @Test
    void dataDirectoryThatIsNotEmpty_isRefused() throws IOException {
        Files.writeString(home.resolve("file"), "text");
        Outcome outcome = CommandLine.run(home, "chaos", "--data", home.toString());
        assertThat(outcome.err().lines())
                .containsExactly("chaos: data directory " + home + " is not empty; chaos needs an empty one");
        assertThat(outcome.exitCode()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({
        "--seeds=2, need --twin",
        "--twin --kills=1, --kills does not apply to --twin",
        "--rows=100000, needs --switch",
        "--switch --kafka --rows=150000, must be a multiple",
        "--brokers=3, need --kafka",
        "--database-faults=1, needs --database postgres",
        "--broker-pauses=1, need --kafka",
        "--pauses=1, an embedded log supports one instance",
        "--upgrade-from=old.jar, an embedded log supports one instance",
        "--kafka --broker-version=../3.9, is not a version of Kafka"
    })
    void optionThatCannotApply_isRefused(String options, String reason) {
        Outcome outcome = CommandLine.run(home, ("chaos " + options).split(" ", -1));
        assertThat(outcome.err()).contains(reason);
        assertThat(outcome.exitCode()).isEqualTo(2);
    }

    @Test
    void severalKindsOfFaults_areEachSpreadOverTheRun() {
        List<Fault> schedule = Fault.schedule(Map.of(KILL, 3L, BROKER_RESTART, 1L, PAUSE, 2L, BROKER_PAUSE, 0L));
        assertThat(schedule).extracting(Fault::kind).containsExactly(KILL, PAUSE, KILL, BROKER_RESTART, PAUSE, KILL);
    }

    @Test
    void brokerOfSomebodyElse_cannotBeRestarted() {
        Outcome outcome = CommandLine.run(home, "chaos", "--bootstrap-server", "127.0.0.1:1", "--restarts", "2");
        assertThat(outcome.err().lines())
                .containsExactly("chaos: --restarts needs --kafka: no other broker can be restarted");
        assertThat(outcome.exitCode()).isEqualTo(2);
    }
}
