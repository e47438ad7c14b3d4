package io.streamwright.runtime.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.streamwright.StoreQueryParameters;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.state.QueryableStoreTypes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Cleanup at startup, and directory permissions. */
final class StateDirectoryTest {
    private static final long NOW_MS = 1_700_000_000_000L;

    private StateDirectory directory;

    @BeforeEach
    void name(@TempDir Path parent) {
        directory = new StateDirectory(parent.resolve("state").resolve("app"));
    }

    @Test
    void stateThatNothingHasTouchedForLonger_isDeleted() throws IOException {
        write("0_0", Duration.ofDays(2));
        write("0_1", Duration.ofDays(2));
        write("0_1", Duration.ofHours(1));
        write("global", Duration.ofDays(2));

        directory.deleteOlderThan(Duration.ofDays(1), NOW_MS);

        assertThat(directory.tasks()).containsExactly(new TaskId(0, 1));
        assertThat(directory.path().resolve("global")).exists();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"notes.txt", "3_4", "photos/a.jpg", "mail.deleted/a", "2025_11/report", "01_02/a", "0_0.bak/a"})
    void fileOfTheUser_survivesEveryKindOfCleanUp(String name) throws IOException {
        for (String own : List.of("0_0", "1_12", "global", "0_1.deleted")) {
            write(own, Duration.ZERO);
        }
        Files.writeString(directory.path().resolve("group.instance.id"), "id");
        Path file = directory.path().resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "mine");

        directory.delete();
        directory.prepare(false);
        directory.deleteOlderThan(Duration.ZERO, Long.MAX_VALUE);

        try (Stream<Path> left = Files.walk(directory.path())) {
            assertThat(left.filter(Files::isRegularFile)).containsExactly(file);
        }
        assertThat(directory.foreignEntries()).hasSize(1);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "symbolic links need a privilege")
    void linkInATaskDirectory_isNotFollowed(@TempDir Path elsewhere) throws IOException {
        write("0_0", Duration.ZERO);
        Path file = Files.writeString(elsewhere.resolve("notes.txt"), "mine");
        Files.createSymbolicLink(directory.path().resolve("0_0/link"), elsewhere);

        directory.delete();

        assertThat(directory.path()).doesNotExist();
        assertThat(file).exists();
    }

    @Test
    void group_mayWriteIfItIsAllowedTo() throws IOException {
        assumeThat(directory.path().getFileSystem().supportedFileAttributeViews())
                .contains("posix");
        directory.prepare(false);
        assertThat(permissions()).isEqualTo("rwxr-x---");
        directory.prepare(true);
        assertThat(permissions()).isEqualTo("rwxrwx---");
    }

    /** A user who cannot change the permissions may still have write access through the group. */
    @Test
    void directoryWhosePermissionsCannotBeChanged_isUsedAsItIs() {
        Path ofTheSystem = Path.of("/proc/self/task");
        assumeThat(ofTheSystem).isDirectory();
        assertThatCode(() -> new StateDirectory(ofTheSystem).prepare(true)).doesNotThrowAnyException();
    }

    @Test
    void stateWhoseDeletionWasCutShort_isRestored_andTheRestIsDeleted(
            @TempDir(factory = InMemoryTempDir.class) Path parent) throws Exception {
        try (EngineLog log = LogProviders.open("memory:deleted-in-part", Map.of())) {
            log.topics().create(new TopicSpec("rows", 1, Map.of()));
            try (TopicWriter<String, String> writer =
                    TopicWriter.open(log, "rows", new StringSerializer(), new StringSerializer(), "rows-writer")) {
                writer.write("key", "value");
                writer.commit();
            }
            assertThat(valueInStore(parent)).isEqualTo("value");
            Path state = parent.resolve("deleted-in-part");

            Path renamed = StateDirectory.markDeleted(state.resolve("0_0")); // and the deleting process is killed here

            assertThat(valueInStore(parent)).isEqualTo("value");
            assertThat(renamed).doesNotExist();
            assertThat(new StateDirectory(state).tasks()).containsExactly(new TaskId(0, 0));
        }
    }

    private static String valueInStore(Path parent) throws InterruptedException {
        StreamsBuilder builder = new StreamsBuilder();
        builder.table("rows", Consumed.with(Serdes.String(), Serdes.String()), Materialized.as("table"));
        Properties settings = new Properties();
        settings.put("application.id", "deleted-in-part");
        settings.put("bootstrap.servers", "memory:deleted-in-part");
        settings.put("state.dir", parent.toString());
        try (StreamsApp app = new StreamsApp(builder.build(), settings)) {
            app.start();
            assertThat(app.awaitCaughtUp(Duration.ofSeconds(30))).isTrue();
            return app.store(StoreQueryParameters.fromNameAndType(
                            "table", QueryableStoreTypes.<String, String>keyValueStore()))
                    .get("key");
        }
    }

    private String permissions() throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.path()));
    }

    private void write(String task, Duration age) throws IOException {
        Path rows = Files.createDirectories(directory.path().resolve(task).resolve("rows"));
        Path file = Files.writeString(rows.resolve(age + ".sst"), "x");
        FileTime time = FileTime.fromMillis(NOW_MS - age.toMillis());
        for (Path touched : List.of(file, rows, directory.path().resolve(task))) {
            Files.setLastModifiedTime(touched, time);
        }
    }
}
