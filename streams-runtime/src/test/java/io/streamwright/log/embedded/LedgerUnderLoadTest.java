package io.streamwright.log.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.process.JavaProcess;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups and kills, while commits, compaction and retention run. */
@Tag("slow")
final class LedgerUnderLoadTest {
    @TempDir
    private Path root;

    @Test
    void twentyBackups_allOpenWithAnExactLedger() {
        AtomicLong acknowledged = new AtomicLong();
        AtomicBoolean done = new AtomicBoolean();
        try (EngineLog log = LogProviders.open("embedded:" + root.resolve("live"), Map.of())) {
            Ledger ledger = new Ledger(log, Map.of("retention.bytes", "100000"));
            CompletableFuture<Void> load = CompletableFuture.runAsync(() -> {
                while (!done.get()) {
                    acknowledged.set(ledger.commit());
                }
            });
            try {
                for (int backup = 0; backup < 20; backup++) {
                    Path target = root.resolve("backup-" + backup);
                    long before = acknowledged.get();
                    log.topics().backup(target);
                    long after = acknowledged.get();

                    assertThat(Ledger.verify(target)).isBetween(before, after + 1);
                }
            } finally {
                done.set(true);
                load.join();
            }
        }
        assertThat(Ledger.verify(root.resolve("live"))).isPositive().isEqualTo(acknowledged.get());
    }

    @Test
    void backupIntoAnOccupiedDirectoryOrTheLogItself_isRefused() {
        try (EngineLog log = LogProviders.open("embedded:" + root.resolve("live"), Map.of())) {
            assertThatThrownBy(() -> log.topics().backup(root)).hasMessageContaining("not an empty directory");
            assertThatThrownBy(() -> log.topics().backup(root.resolve("live/copy")))
                    .hasMessageContaining("inside the log");
        }
    }

    @Test
    @Tag("process")
    void killedProcess_losesNothingAcknowledged() throws Exception {
        Random random = new Random(1);
        Path directory = root.resolve("live");
        for (int kill = 0; kill < LongRuns.choose(1, 20); kill++) {
            JavaProcess process = JavaProcess.start(root.resolve("home"), Ledger.class, directory.toString());
            String line = "0";
            for (int rest = 1 + random.nextInt(2_000); rest > 0; rest--) {
                line = process.readLine();
            }
            long acknowledged = Long.parseLong(Iterables.getLast(process.kill(), line));

            assertThat(Ledger.verify(directory)).isBetween(acknowledged, acknowledged + 1);
        }
    }
}
