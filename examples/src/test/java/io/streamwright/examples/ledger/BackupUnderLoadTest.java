package io.streamwright.examples.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.examples.CommandLine;
import io.streamwright.examples.CommandLine.Outcome;
import io.streamwright.examples.Terminal;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up a running ledger from another process. */
@Tag("process")
final class BackupUnderLoadTest {
    @TempDir
    Path home;

    @Test
    void everyBackup_hasAllEarlierCommits_andPassesTheAudit() throws IOException {
        String address = "embedded:" + home.resolve("live/log");
        Map<Path, Long> writtenBefore = new LinkedHashMap<>();
        try (Terminal ledger =
                new Terminal(home, "ledger --data live --payments 1000000000 --rate 10000 --progress-ms 50")) {
            ledger.awaitOutput("writing");
            for (int number = 0; number < (Boolean.getBoolean("long") ? 20 : 2); number++) {
                Path copy = home.resolve("copy-" + number);
                long previous = written(address);
                writtenBefore.put(
                        copy,
                        await().atMost(Duration.ofMinutes(1)).until(() -> written(address), now -> now > previous));

                Outcome backup =
                        CommandLine.run(home, "backup", copy.resolve("log").toString(), "-b", address);

                assertThat(backup.exitCode()).as(backup.err()).isZero();
            }
        }
        writtenBefore.forEach((copy, written) -> {
            assertThat(written("embedded:" + copy.resolve("log"))).isGreaterThanOrEqualTo(written);
            Outcome audit = CommandLine.run(home, "ledger", "--payments", "1", "--data", copy.toString());
            assertThat(audit.exitCode()).as("%s", audit).isZero();
            assertThat(audit.out()).contains("sum over all accounts: 0 cents");
        });
    }

    private static long written(String address) {
        try (LogClient log = Logs.open(address, Map.of())) {
            return PaymentWriter.positionOn(log).orElseThrow().written();
        }
    }
}
