package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.kstream.Materialized;
import io.streamwright.loop.Pause;
import io.streamwright.state.KeyValueStore;
import io.streamwright.store.rocksdb.DiskSpaceWait;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A state disk that is full, and state that is temporary. */
final class StateDiskTest extends RestoreFixture {
    /** RocksDB looks for free space every five seconds. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @EnabledOnOs(OS.LINUX)
    void fullDisk_isWaitedFor_untilSpaceIsFreedOrTheApplicationCloses(boolean spaceIsFreed) throws Exception {
        connect(LogKind.EMBEDDED);
        StreamsBuilder builder = new StreamsBuilder();
        // Without a changelog, every 8 MiB of writes are flushed.
        builder.table(
                input,
                Materialized.<String, String, KeyValueStore<Bytes, byte[]>>as(STORE)
                        .withLoggingDisabled());
        try (StreamsApp app = app(builder.build(), "disk", "state.memory.max.bytes", "0")) {
            app.start();
            awaitCaughtUp(app);
            List<Path> nextFiles = new ArrayList<>();
            for (int number = 1; number < 100; number++) {
                nextFiles.add(Files.createSymbolicLink(
                        directory.resolve("disk/%s/0_0/rocksdb/%06d.sst".formatted(id, number)), Path.of("/dev/full")));
            }
            AtomicInteger written = new AtomicInteger();
            await().pollInterval(Duration.ofMillis(50)).atMost(AppHarness.LONG).until(() -> {
                harness.write(
                        input, "key-" + written.incrementAndGet(), "x".repeat(written.get() <= 10 ? 1_000_000 : 1));
                return isWaitingForSpace();
            });

            StandstillFixture.awaitWait(
                    app, StandstillFixture.FIRST, Wait.Kind.DISK, "Waits for free space on the disk of .*0_0\\.");

            if (spaceIsFreed) {
                for (Path file : nextFiles) {
                    Files.deleteIfExists(file);
                }
                assertThat(rows(app, STORE).keySet()).hasSize(written.get());
            }

            assertThat(app.state()).isEqualTo(StreamsApp.State.RUNNING);
            assertThat(app.close(AppHarness.LONG)).isTrue();
        }
    }

    private static boolean isWaitingForSpace() {
        return Thread.getAllStackTraces().values().stream()
                .map(Arrays::toString)
                .anyMatch(stack ->
                        stack.contains(DiskSpaceWait.class.getName()) && stack.contains(Pause.class.getName()));
    }

    @Test
    void memoryLog_leavesNoStateBehind_unlessADirectoryIsConfigured() throws InterruptedException {
        connect("memory:" + id);
        writeOnes(1);
        Properties settings = settings("unused");
        settings.remove(StreamsConfig.STATE_DIR_CONFIG);
        Path temporary = new StreamsConfig(settings).stateDirectory();
        try (StreamsApp app = harness.app(sum(), settings)) {
            app.start();
            awaitCaughtUp(app);
            assertThat(temporary).isNotEmptyDirectory();
        }
        run(sum(), "configured");

        assertThat(temporary).doesNotExist();
        assertThat(directory.resolve("configured")).isNotEmptyDirectory();
    }
}
