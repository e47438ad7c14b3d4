package io.streamwright.log.embedded.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.Resources;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.embedded.EmbeddedLog;
import io.streamwright.log.embedded.Ledger;
import io.streamwright.log.embedded.repair.LogRepair;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** The first start on a directory of format 1, as the released build wrote it. */
final class FormatUpgradeTest {
    private static Path released;
    private static Map<TopicPartition, Integer> recordCounts;

    @TempDir
    private Path log;

    @BeforeAll
    static void unzip(@TempDir Path directory) throws Exception {
        released = directory.resolve("released");
        Path database = Files.createDirectories(released.resolve("log"));
        try (FileSystem zip = FileSystems.newFileSystem(
                Path.of(Resources.getResource("io/streamwright/released/state-662b8c2-killed.zip")
                        .toURI()))) {
            for (Path file : LogFiles.list(zip.getPath("killed/log"), LogFiles.ANY)) {
                Files.copy(file, database.resolve(LogFiles.name(file)));
            }
        }
        recordCounts = countRecords(Directories.copy(released, directory.resolve("reference")));
        assertThat(recordCounts.values().stream().mapToInt(count -> count).sum())
                .isGreaterThan(6_000);
    }

    @BeforeEach
    void copy() throws IOException {
        Directories.copy(released, log);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void upgradeInterruptedAfterAnyStep_isCompletedByTheNextStart(int steps) throws Exception {
        if (steps >= 1) {
            MarkerFile.store(log, LogMarker.of("id", LogMarker.State.UPGRADING, 0));
        }
        if (steps >= 2) {
            try (RocksTuning tuning = new RocksTuning();
                    RocksFamilies families = RocksFamilies.open(log.resolve("log"), tuning)) {
                if (steps >= 3) {
                    families.storeLogId("id");
                }
            }
        }
        Files.writeString(log.resolve(MarkerFile.NAME + ".new"), "streamwright-log for");

        assertThat(countRecords(log)).isEqualTo(recordCounts);
        assertThat(MarkerFile.read(log).map(LogMarker::state)).hasValue(LogMarker.State.READY);
    }

    @Test
    void upgradedLog_cannotBeOpenedWithTheFamiliesOfFormat1() throws RocksDBException {
        RocksLogStorage.open(log, FlushMode.SYNC).close();

        try (Options options = new Options();
                DBOptions database = new DBOptions();
                ColumnFamilyOptions family = new ColumnFamilyOptions()) {
            List<ColumnFamilyDescriptor> old =
                    RocksDB.listColumnFamilies(options, released.resolve("log").toString()).stream()
                            .map(name -> new ColumnFamilyDescriptor(name, family))
                            .toList();
            assertThatThrownBy(() -> RocksDB.open(database, log.resolve("log").toString(), old, new ArrayList<>())
                            .close())
                    .hasMessageContaining("format-2");
        }
    }

    @Test
    void creationInterrupted_isCompletedByTheNextStart(@TempDir Path fresh) throws IOException {
        MarkerFile.store(fresh, LogMarker.ofNewId(LogMarker.State.CREATING));
        Files.writeString(Files.createDirectory(fresh.resolve("log")).resolve("MANIFEST-000001"), "torn");

        assertThat(countRecords(fresh)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"CURRENT", LogFiles.MANIFEST, LogFiles.WRITE_AHEAD_FILE})
    void changedOrMissingFile_isRefused(String name) throws IOException {
        Directories.changeByte(Directories.find(log, name), 0.5);
        DamagedLogTest.assertRefused(log, "is damaged");
        Files.delete(Directories.find(log, name));
        DamagedLogTest.assertRefused(log, "is damaged");
    }

    @Test
    void manifestCutAnywhereAfterARestart_opensWholeOrIsRefused(@TempDir Path copies) throws Exception {
        try (RocksTuning tuning = new RocksTuning()) {
            RocksFamilies.open(log.resolve("log"), tuning).close();
        }
        for (int point = 0; point < 40; point++) {
            Path copy = Directories.copy(log, copies.resolve("cut-" + point));
            Directories.cut(Directories.find(copy, LogFiles.MANIFEST), point / 40.0);
            try {
                assertThat(countRecords(copy)).as("cut %d", point).isEqualTo(recordCounts);
            } catch (InvalidConfigurationException refusal) {
                assertThat(refusal).hasMessageContaining("is damaged");
            }
        }
    }

    @Test
    void repairWithoutAnyManifest_readsTheWriteAheadFile(@TempDir Path target) throws IOException {
        Files.delete(Directories.find(log, LogFiles.MANIFEST));

        LogRepair.repair(log, target);

        assertThat(countRecords(target)).isEqualTo(recordCounts);
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void upgradedAndNewDirectories_areClosedToOtherUsers(@TempDir Path parent) throws IOException {
        Files.setPosixFilePermissions(log, PosixFilePermissions.fromString("rwxr-xr-x"));
        for (Path directory : List.of(log, parent.resolve("new"))) {
            RocksLogStorage.open(directory, FlushMode.SYNC).close();

            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
                    .endsWith("---");
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("log"))))
                    .endsWith("---");
        }
    }

    private static Map<TopicPartition, Integer> countRecords(Path directory) {
        Map<TopicPartition, Integer> counts = new HashMap<>();
        try (EmbeddedLog open = Ledger.open(directory, FlushMode.OS)) {
            LogAdmin topics = open.client().topics();
            topics.partitionCounts(topics.names())
                    .forEach((topic, partitions) -> IntStream.range(0, partitions)
                            .mapToObj(number -> new TopicPartition(topic, number))
                            .forEach(partition -> counts.put(
                                    partition,
                                    Ledger.read(open.client(), partition).size())));
        }
        return counts;
    }
}
