package io.streamwright.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.loop.LoopThread;
import io.streamwright.store.disk.WaitingWrite;
import io.streamwright.testing.Warnings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/** A disk on which only compactions fail, so that RocksDB holds writes back instead of rejecting them. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
final class DiskSpaceWaitTest {

    private static final byte[] KEY = {1};
    private static final int FILES = 3;

    @TempDir
    Path directory;

    private final AtomicBoolean isRunning = new AtomicBoolean(true);
    private final List<Path> nextFiles = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, false"})
    void compactionFails_writeWaitsWithAWarning_untilSpaceIsFreedOrTheApplicationCloses(
            boolean stopsWrites, boolean spaceIsFreed) throws Exception {
        try (var families = ColumnFamilies.open(directory, List.of(), 16 << 20, Map.of());
                var writing = new WriteOptions();
                var wait = DiskSpaceWait.enable(directory, isRunning::get)) {
            RocksDB database = families.database();
            pileUpFiles(database, writing.setDisableWAL(true), stopsWrites);
            var write = new FutureTask<>(() -> {
                DiskSpaceWait.retry(families, () -> database.put(writing, KEY, new byte[1]));
                return true;
            });
            LoopThread writer = LoopThread.start("writer", write);
            try {
                assertThat(Warnings.of(
                                WaitingWrite.class, () -> checkUntil(wait, () -> DiskSpaceWait.isWaiting(directory))))
                        .anyMatch(warning -> warning.contains("is full; processing resumes when space is freed"));

                if (spaceIsFreed) {
                    freeSpace();
                } else {
                    isRunning.set(false);
                }

                checkUntil(wait, write::isDone);
                assertThat(DiskSpaceWait.isWaiting(directory)).isFalse();
                if (spaceIsFreed) {
                    assertThat(write.get()).isTrue();
                }
            } finally {
                freeSpace();
                writer.join(Duration.ofMinutes(1));
            }
        }
    }

    /** Leaves so many files to compact that the next write is stopped, or else slowed down by minutes. */
    private void pileUpFiles(RocksDB database, WriteOptions writing, boolean stopsWrites)
            throws RocksDBException, IOException {
        try (var flushing = new FlushOptions()) {
            for (int file = 0; file < FILES; file++) {
                database.put(writing, new byte[] {0}, KEY); // files that do not overlap would only be moved
                database.put(writing, KEY, new byte[4 << 20]);
                database.flush(flushing);
            }
        }
        database.disableFileDeletions(); // a failed compaction would delete the links
        for (int number = 1; number < 200; number++) {
            Path file = directory.resolve("%06d.sst".formatted(number));
            if (Files.notExists(file)) {
                nextFiles.add(Files.createSymbolicLink(file, Path.of("/dev/full")));
            }
        }
        database.setDBOptions(
                MutableDBOptions.builder().setDelayedWriteRate(16 << 10).build());
        database.setOptions(MutableColumnFamilyOptions.builder()
                .setLevel0FileNumCompactionTrigger(FILES)
                .setLevel0SlowdownWritesTrigger(FILES)
                .setLevel0StopWritesTrigger(stopsWrites ? FILES : 100)
                .build());
    }

    private void freeSpace() throws IOException {
        for (Path file : nextFiles) {
            if (Files.isSymbolicLink(file)) {
                Files.deleteIfExists(file);
            }
        }
    }

    private static void checkUntil(DiskSpaceWait wait, Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(20)).pollInSameThread().until(() -> {
            wait.checkBlockedWrites();
            return condition.call();
        });
    }
}
