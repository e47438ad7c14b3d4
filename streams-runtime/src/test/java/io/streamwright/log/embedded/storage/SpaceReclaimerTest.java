package io.streamwright.log.embedded.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.embedded.EmbeddedLog;
import io.streamwright.log.embedded.EmbeddedLogSettings;
import io.streamwright.log.embedded.Ledger;
import io.streamwright.loop.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Deleted records free disk space, although they share files with live ones. */
final class SpaceReclaimerTest {
    private static final TopicPartition KEPT = new TopicPartition("kept", 0);
    private static final TopicPartition PURGED = new TopicPartition("purged", 0);

    @TempDir
    private Path directory;

    private RocksLogStorage storage;
    private EmbeddedLog log;

    @BeforeEach
    void writeOneMegabyteToKeepAndFiveToPurge() {
        storage = RocksLogStorage.open(directory, FlushMode.OS);
        log = EmbeddedLog.byHand(storage, EmbeddedLogSettings.DEFAULT, Clock.system());
        log.client().topics().create(new TopicSpec(KEPT.topic(), 1, Map.of()));
        log.client().topics().create(new TopicSpec(PURGED.topic(), 1, Map.of()));
        TransactionalWriter writer =
                log.client().openWriter(new WriterOptions("w", Duration.ofMinutes(1), Duration.ofMinutes(1)));
        Random random = new Random(1);
        byte[] value = new byte[10_000];
        writer.begin();
        for (int record = 0; record < 600; record++) {
            random.nextBytes(value);
            writer.append(record % 6 == 0 ? KEPT : PURGED, 0, null, value, LogRecord.NO_HEADERS);
        }
        writer.commit().join();
        storage.recover(); // moves the batches to blob files
    }

    @AfterEach
    void close() {
        log.close();
    }

    @Test
    void withoutGarbage_noFileIsRewritten() throws IOException {
        List<Path> before = Directories.files(directory);

        assertThat(storage.maintain(false)).isFalse();
        assertThat(Directories.files(directory)).isEqualTo(before);
        assertThat(sizeBytes()).isGreaterThan(6_000_000);
    }

    @ParameterizedTest
    @CsvSource({"400, 2300000", "501, 1300000"})
    void firstDeletionOfAFewOffsets_freesTheirSpace_evenAfterAReopening(long offset, long maxBytes) throws IOException {
        log.client().topics().deleteRecordsBefore(Map.of(PURGED, offset));
        storage.recover();

        storage.maintain(false);

        assertThat(sizeBytes()).isLessThan(maxBytes);
        assertThat(storage.maintain(false)).isFalse();
    }

    @Test
    void topicDeletedRightBeforeClosing_freesItsSpace() throws IOException {
        log.client().topics().delete(PURGED.topic());
        log.close();

        assertThat(sizeBytes()).isLessThan(1_300_000);
        log = Ledger.open(directory, FlushMode.OS);
        assertThat(Ledger.read(log.client(), KEPT)).hasSize(100);
    }

    private long sizeBytes() throws IOException {
        return Directories.files(directory).stream()
                .mapToLong(file -> directory.resolve(file).toFile().length())
                .sum();
    }
}
