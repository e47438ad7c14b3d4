package io.streamwright.log.embedded.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.log.embedded.EmbeddedLog;
import io.streamwright.log.embedded.Ledger;
import io.streamwright.log.embedded.repair.LogRepair;
import io.streamwright.log.embedded.repair.RepairReport;
import io.streamwright.testing.LongRuns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A log with 1,000 acknowledged commits opens whole or is refused, whatever happens to one of its files. */
@Tag("slow")
final class DamagedLogTest {
    private static final int COMMITS = 1_000;
    /** With more than one, the closed log is damaged too, and every refused log is repaired. */
    private static final int POINTS = LongRuns.choose(1, 11);

    /** Has half of its commits in table and blob files, and half in a write-ahead file. */
    private static Path killed;

    private static Path closed;

    @TempDir
    private Path root;

    @BeforeAll
    static void writeLogs(@TempDir Path directory) throws IOException {
        closed = directory.resolve("closed");
        for (int half = 0; half < 2; half++) {
            try (EmbeddedLog log = Ledger.open(closed, FlushMode.SYNC)) {
                Ledger ledger = new Ledger(log.client(), Map.of());
                IntStream.range(0, COMMITS / 2).forEach(any -> ledger.commit());
                killed = Directories.copy(closed, directory.resolve("killed-" + half));
            }
        }
    }

    static List<Arguments> damages() throws IOException {
        List<Arguments> all = new ArrayList<>();
        for (Path log : POINTS > 1 ? List.of(killed, closed) : List.of(killed)) {
            for (Path file : Directories.files(log)) {
                all.add(Arguments.of(LogFiles.name(log), file, "delete", 0));
                for (int point = 1; point <= POINTS && Files.size(log.resolve(file)) > 0; point++) {
                    all.add(Arguments.of(LogFiles.name(log), file, "cut", point / (POINTS + 1.0)));
                    all.add(Arguments.of(LogFiles.name(log), file, "change", point / (POINTS + 1.0)));
                }
            }
        }
        return all;
    }

    @ParameterizedTest
    @MethodSource("damages")
    void damagedFile_opensWholeOrIsRefusedUnchanged_twice(String original, Path file, String damage, double share)
            throws IOException {
        Path log = copyOf(killed.resolveSibling(original));
        switch (damage) {
            case "cut" -> Directories.cut(log.resolve(file), share);
            case "change" -> Directories.changeByte(log.resolve(file), share);
            default -> Files.delete(log.resolve(file));
        }
        Map<Path, Integer> before = Directories.checksums(log);

        try {
            assertThat(Ledger.verify(log)).isEqualTo(COMMITS);
        } catch (InvalidConfigurationException refusal) {
            assertRefused(log, refusal.getMessage(), "is damaged", "`repair`");
            assertThat(Directories.checksums(log)).isEqualTo(before);
            if (POINTS > 1) {
                assertRepairIsWholeOrReportsALoss(log);
            }
            return;
        }
        assertThat(Ledger.verify(log)).isEqualTo(COMMITS);
    }

    private void assertRepairIsWholeOrReportsALoss(Path log) throws IOException {
        if (repair(log).losses().isEmpty()) {
            assertThat(Ledger.verify(repaired())).isEqualTo(COMMITS);
        } else {
            Ledger.open(repaired(), FlushMode.OS).close();
        }
    }

    @Test
    void tornUnacknowledgedWrite_isDropped() throws IOException {
        Path log = copyOf(killed);
        byte[] marker;
        Path torn;
        try (EmbeddedLog open = Ledger.open(log, FlushMode.SYNC)) {
            Ledger ledger = new Ledger(open.client(), Map.of());
            marker = Files.readAllBytes(log.resolve(MarkerFile.NAME));
            ledger.commit();
            torn = Directories.copy(log, root.resolve("torn"));
        }
        Directories.cut(Directories.find(torn, LogFiles.WRITE_AHEAD_FILE), 0.99);
        assertRefused(torn, "acknowledged commits are missing");

        Files.write(torn.resolve(MarkerFile.NAME), marker);

        assertThat(Ledger.verify(torn)).isEqualTo(COMMITS);
    }

    @Test
    void unsyncedCommitsLostInAMachineCrash_areAccepted() throws IOException {
        Path log = copyOf(killed);
        LogMarker marker = MarkerFile.read(log).orElseThrow();
        MarkerFile.store(
                log,
                new LogMarker(
                        marker.format(),
                        marker.logId(),
                        marker.state(),
                        marker.acknowledgedWrites(),
                        COMMITS / 2,
                        "earlier-boot"));
        Directories.cut(Directories.find(log, LogFiles.WRITE_AHEAD_FILE), 0.5);

        assertThat(Ledger.verify(log)).isBetween(700L, 800L);
    }

    @Test
    void markerOfAnotherLogOrFormatOrAnUnfinishedBackup_isRefused() throws IOException {
        Path log = copyOf(closed);
        MarkerFile.store(log, LogMarker.of("other", LogMarker.State.READY, 0));
        assertRefused(log, "belongs to log other");
        MarkerFile.store(log, new LogMarker(3, "id", LogMarker.State.READY, 0, 0, "boot"));
        assertRefused(log, "has format 3");
        MarkerFile.store(log, LogMarker.ofNewId(LogMarker.State.INCOMPLETE));
        assertRefused(log, "has not finished");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void directoryReplacedWhileOpen_failsCommits_andLeavesTheNewLogUnchanged() throws IOException {
        Path log = copyOf(closed);
        try (EmbeddedLog open = Ledger.open(log, FlushMode.SYNC)) {
            Ledger ledger = new Ledger(open.client(), Map.of());
            Files.move(log, root.resolve("moved"));
            copyOf(killed);

            assertThatThrownBy(ledger::commit).hasMessageContaining("moved or replaced");
        }

        assertThat(Directories.checksums(log)).isEqualTo(Directories.checksums(killed));
    }

    @Test
    void missingDatabase_isNotRecreated() throws IOException {
        Path log = copyOf(closed);
        LogFiles.deleteScratch(log.resolve("log"));

        assertRefused(log, "is missing");
    }

    @Test
    void usersOwnFolderNamedLog_isRefusedUnchanged() throws IOException {
        Files.writeString(Files.createDirectory(root.resolve("log")).resolve("20240101.log"), "mine");

        assertRefused(root, "not the database of an embedded log");
        assertRefused(root, "not the database of an embedded log");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CURRENT", LogFiles.MANIFEST})
    void repairAfterLostMetadata_losesNothing(String file) throws IOException {
        Path log = copyOf(killed);
        Directories.cut(Directories.find(log, file), 0.5);

        assertThat(repair(log)).isEqualTo(new RepairReport(2, 2 * COMMITS, List.of()));
        assertThat(Ledger.verify(repaired())).isEqualTo(COMMITS);
    }

    @Test
    void repairAfterAChangedWriteAheadFile_keepsAPrefixAndCountsTheRest() throws IOException {
        Path log = copyOf(killed);
        Directories.changeByte(Directories.find(log, LogFiles.WRITE_AHEAD_FILE), 0.5);

        RepairReport report = repair(log);

        long kept = Ledger.verify(repaired());
        assertThat(kept).isBetween(700L, 800L);
        assertThat(report.losses()).singleElement().asString().startsWith("the last " + (COMMITS - kept) + " of");
    }

    @Test
    void repairAfterAChangedBlob_losesOnlyThatBatch() throws IOException {
        Path log = copyOf(killed);
        Directories.changeByte(Directories.find(log, ".*blob"), 0.501);

        assertThat(repair(log).losses())
                .singleElement()
                .asString()
                .startsWith("journal-0 has lost 1 offsets from 500 to 500");
        try (EmbeddedLog open = Ledger.open(repaired(), FlushMode.OS)) {
            assertThat(Ledger.read(open.client(), Ledger.JOURNAL)).hasSize(COMMITS - 1);
        }
    }

    private Path copyOf(Path log) throws IOException {
        return Directories.copy(log, root.resolve("damaged"));
    }

    private Path repaired() {
        return root.resolve("repaired");
    }

    private RepairReport repair(Path log) throws IOException {
        Map<Path, Integer> before = Directories.checksums(log);
        RepairReport report = LogRepair.repair(log, repaired());
        assertThat(Directories.checksums(log)).isEqualTo(before);
        return report;
    }

    static void assertRefused(Path log, String... message) throws IOException {
        Map<Path, Integer> before = Directories.checksums(log);
        assertThatThrownBy(() -> RocksLogStorage.open(log, FlushMode.SYNC).close())
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContainingAll(message);
        assertThat(Directories.checksums(log)).isEqualTo(before);
    }
}
