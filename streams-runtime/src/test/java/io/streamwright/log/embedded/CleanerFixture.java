package io.streamwright.log.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.embedded.cleaner.CleanerLimits;
import io.streamwright.log.embedded.cleaner.LogCleaner;
import io.streamwright.log.embedded.storage.FaultyLogStorage;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.BeforeEach;

/** A manually driven log with one partition, and a cleaner that takes tiny steps. */
abstract class CleanerFixture {
    final FakeClock clock = new FakeClock();
    TopicPartition partition = new TopicPartition("t", 0);
    FaultyLogStorage storage;
    EngineLog log;
    LogCleaner cleaner;
    Runnable beforeCleanerRequest = () -> {};

    @BeforeEach
    void openEmpty() {
        open(new FaultyLogStorage());
    }

    void open(FaultyLogStorage next) {
        EmbeddedLog opened = EmbeddedLog.byHand(next, EmbeddedLogSettings.DEFAULT, clock);
        storage = next;
        log = opened.client();
        cleaner = new LogCleaner(
                next,
                opened.topics(),
                request -> {
                    beforeCleanerRequest.run();
                    opened.post(request);
                },
                new CleanerLimits(300, 2_150),
                clock.withManualDurations());
    }

    /** Creates the topic with settings such as {@code "a=1 b=2"}, which by default compact at every opportunity. */
    void create(String settings) {
        Map<String, String> config = new HashMap<>(Map.of("segment.bytes", "1", "min.cleanable.dirty.ratio", "0"));
        config.putAll(Splitter.on(' ').withKeyValueSeparator('=').split(settings));
        log.topics().create(new TopicSpec(partition.topic(), 1, config));
    }

    TransactionalWriter writer(String id) {
        return log.openWriter(new WriterOptions(id, Duration.ofMinutes(15), Duration.ofMinutes(1)));
    }

    /** Commits records written as {@code key=value}, where an empty part is null. Returns the offset after them. */
    long commit(long timestamp, String... records) {
        TransactionalWriter writer = writer("w");
        writer.begin();
        for (String record : records) {
            int equals = record.indexOf('=');
            writer.append(
                    partition,
                    timestamp,
                    bytes(record.substring(0, equals)),
                    bytes(record.substring(equals + 1)),
                    LogRecord.NO_HEADERS);
        }
        return writer.commit().join().nextOffsets().get(partition);
    }

    /** Begins a transaction with two large records of a key, of which the first is on the log. They read as {@code key=big}. */
    TransactionalWriter leaveOpen(String key) {
        TransactionalWriter writer = writer("open");
        writer.begin();
        for (int record = 0; record < 2; record++) {
            writer.append(
                    partition, 0, bytes(key), bytes("big"), new Header[] {new RecordHeader("padding", new byte[33_000])
                    });
        }
        return writer;
    }

    void cleanAfter(long elapsedMs) {
        clock.advance(Duration.ofMillis(elapsedMs));
        cleaner.step();
    }

    NavigableMap<Long, String> read() {
        NavigableMap<Long, String> records = new TreeMap<>();
        Ledger.read(log, partition)
                .forEach(record ->
                        assertThat(records.put(record.offset(), text(record))).isNull());
        return records;
    }

    long offset(Function<Set<TopicPartition>, Map<TopicPartition, Long>> lookUp) {
        return lookUp.apply(Set.of(partition)).get(partition);
    }

    static String text(LogRecord record) {
        return text(record.key()) + "=" + text(record.value());
    }

    private static String text(byte[] bytes) {
        return bytes == null ? "" : new String(bytes, UTF_8);
    }

    private static byte[] bytes(String text) {
        return text.isEmpty() ? null : text.getBytes(UTF_8);
    }
}
