package io.streamwright.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.process.JavaProcess;
import io.streamwright.processor.TaskId;
import io.streamwright.store.committed.Checkpoint;
import io.streamwright.store.committed.CommittedStorage;
import io.streamwright.store.committed.FlushLimits;
import io.streamwright.store.committed.StoreLayout;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.store.committed.ValueLayout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.RocksDBException;

/** Each use of hard links, in a process whose {@code link} fails as on many network and container volumes. */
@Tag("process")
final class WithoutHardLinksTest {
    private static final Path COMPILER = Path.of("/usr/bin/cc");
    private static final Bytes KEY = Bytes.wrap(new byte[] {1});

    @Test
    @EnabledOnOs(OS.LINUX)
    void linkIsNotPermitted_filesAreCopied(@TempDir Path directory) throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(COMPILER), "no C compiler is installed");
        Path source = Files.writeString(
                directory.resolve("link.c"),
                "#include <errno.h>\nint link(const char *from, const char *to) { errno = EPERM; return -1; }\n");
        String library = directory.resolve("link.so").toString();
        succeed(new ProcessBuilder(COMPILER.toString(), "-shared", "-fPIC", "-o", library, source.toString()));

        ProcessBuilder child = JavaProcess.prepare(directory, WithoutHardLinksTest.class, directory.toString());
        child.environment().put("LD_PRELOAD", library);
        succeed(child);
    }

    private static void succeed(ProcessBuilder command) throws IOException, InterruptedException {
        Process process = command.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    public static void main(String[] arguments) throws IOException, RocksDBException {
        Path directory = Path.of(arguments[0]);
        assertThatThrownBy(() -> Files.createLink(directory.resolve("linked"), directory.resolve("link.c")))
                .isInstanceOf(IOException.class);
        restoreAndLoadASnapshot(directory);
        backUp(directory);
    }

    private static void restoreAndLoadASnapshot(Path directory) throws IOException, RocksDBException {
        var layout = new StoreLayout("rows", ValueLayout.PLAIN, Optional.of(new TopicPartition("changelog", 0)), true);
        try (CommittedStorage storage = new RocksDbStorageProvider()
                .open(new TaskId(0, 0), directory, List.of(layout), FlushLimits.DEFAULT, Map.of())) {
            storage.writeInBulk(new StoreUpdate("rows", 1, rows -> rows.accept(KEY, new byte[] {1})));
            assertThat(storage.store("rows").get(KEY)).containsExactly(1);
            assertThat(directory.resolve("rocksdb")).isDirectoryNotContaining("glob:**.ingesting");

            Path table = directory.resolve("table");
            try (var family = new ColumnFamilyOptions()) {
                SstFiles.write(table, family, rows -> rows.accept(KEY, new byte[] {2}));
            }
            storage.reset("rows");
            storage.prepareLoad(List.of(table)).into("rows", 2, new Checkpoint(Uuid.ONE_UUID, 0, 2));
            assertThat(storage.store("rows").get(KEY)).containsExactly(2);
        }
    }

    private static void backUp(Path directory) {
        try (EngineLog log = LogProviders.open("embedded:" + directory.resolve("log"), Map.of())) {
            log.topics().create(new TopicSpec("in", 1, Map.of()));
            log.topics().backup(directory.resolve("backup"));
        }
        try (EngineLog copy = LogProviders.open("embedded:" + directory.resolve("backup"), Map.of())) {
            assertThat(copy.topics().names()).containsExactly("in");
        }
    }
}
