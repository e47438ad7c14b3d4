package io.streamwright.inspector;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Stopwatch;
import com.google.common.collect.MinMaxPriorityQueue;
import io.streamwright.inspector.DataCatalog.Formats;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.runtime.inspection.Inspector;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Reads the last committed records of a topic, outside any consumer group. Confined to one thread.
 *
 * <p>Markers, aborted records and compaction leave gaps between offsets. So the reader steps back from the end of each
 * partition in growing strides, until it has enough records.
 *
 * <p>It reads only the application's own topics, including those for dead letters and late records. Keys and values
 * pass through the user's deserializers, unless {@code keyFormat} or {@code valueFormat} names a {@link ByteFormat}. If
 * a deserializer is unknown or fails, the bytes are shown as UTF-8 text or hexadecimal. After ten failures, a request
 * stops calling the deserializers.
 */
final class TopicTail {
    private static final long DEFAULT_LIMIT = 50;
    private static final long MAX_LIMIT = 500;
    private static final int MAX_HEADERS = 20;

    /** Spares a schema registry that is down. */
    private static final int MAX_FAILED_DECODINGS = 10;

    private static final int STRIDE_GROWTH = 4;
    private static final Duration TIME_LIMIT = Duration.ofSeconds(5);
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
    private static final ReaderOptions READER = new ReaderOptions(ReaderOptions.Purpose.RESTORE, 1000, 1 << 20);

    private static final Comparator<Row> NEWEST_FIRST = Comparator.comparingLong(Row::timestampMs)
            .thenComparingLong(Row::offset)
            .thenComparingInt(Row::partition)
            .reversed();

    private final Inspector.Instance instance;
    private final LogReader reader;
    private final Formats formats;
    private final int limit;
    private final Queue<Row> newest;
    private final Stopwatch elapsed = Stopwatch.createStarted();

    private int failedDecodings;

    private TopicTail(Inspector.Instance instance, LogReader reader, Formats formats, int limit) {
        this.instance = instance;
        this.reader = reader;
        this.formats = formats;
        this.limit = limit;
        this.newest =
                MinMaxPriorityQueue.orderedBy(NEWEST_FIRST).maximumSize(limit).create();
    }

    static Result read(Inspector.Instance instance, Parameters parameters) {
        String topic = parameters.text("topic");
        int limit =
                parameters.number("limit", 1, MAX_LIMIT).orElse(DEFAULT_LIMIT).intValue();
        Formats usual = DataCatalog.of(instance).topics().get(topic);
        if (usual == null) {
            throw new HttpError(404, "the application does not use a topic " + topic);
        }
        Formats formats = new Formats(
                parameters.optionalText("keyFormat").map(ByteFormat::named).orElse(usual.key()),
                parameters.optionalText("valueFormat").map(ByteFormat::named).orElse(usual.value()));
        EngineLog log = instance.log().orElseThrow(() -> new HttpError(503, "the application is not running"));
        try (LogReader reader = log.openReader(READER)) {
            List<TopicPartition> partitions = partitions(log, topic, parameters);
            return new TopicTail(instance, reader, formats, limit)
                    .readBack(
                            log.topics().startOffsets(partitions), log.topics().stableOffsets(partitions));
        } catch (KafkaException failure) {
            throw new HttpError(503, "cannot read topic " + topic + ": " + failure);
        }
    }

    private static List<TopicPartition> partitions(EngineLog log, String topic, Parameters parameters) {
        Integer count = log.topics().partitionCounts(List.of(topic)).get(topic);
        if (count == null) {
            throw new HttpError(404, "topic " + topic + " does not exist");
        }
        return parameters
                .number("partition", 0, count - 1L)
                .map(partition -> IntStream.of(partition.intValue()))
                .orElseGet(() -> IntStream.range(0, count))
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
    }

    private Result readBack(Map<TopicPartition, Long> startOffsets, Map<TopicPartition, Long> endOffsets) {
        Map<TopicPartition, Cursor> cursors = new HashMap<>();
        endOffsets.forEach((partition, endOffset) ->
                cursors.put(partition, new Cursor(requireNonNull(startOffsets.get(partition)), endOffset)));
        for (long stride = limit + 1L; ; stride *= STRIDE_GROWTH) {
            cursors.values().removeIf(cursor -> cursor.found >= limit || cursor.from <= cursor.logStartOffset);
            if (cursors.isEmpty() || !readStride(cursors, stride)) {
                return new Result(newest.stream().sorted(NEWEST_FIRST).toList(), cursors.isEmpty());
            }
        }
    }

    /** Reads the offsets just before each cursor; returns false if the time is up. */
    private boolean readStride(Map<TopicPartition, Cursor> cursors, long stride) {
        Set<TopicPartition> unread = new HashSet<>(cursors.keySet());
        reader.assign(List.copyOf(unread));
        reader.resume(unread);
        cursors.forEach((partition, cursor) -> reader.seek(partition, cursor.stepBack(stride)));
        while (!unread.isEmpty() && elapsed.elapsed().compareTo(TIME_LIMIT) < 0) {
            for (FetchedRecords fetched : reader.poll(POLL_TIMEOUT)) {
                Cursor cursor = requireNonNull(cursors.get(fetched.partition()));
                for (LogRecord record : fetched.records()) {
                    if (record.offset() < cursor.until) {
                        cursor.found++;
                        newest.add(row(fetched.partition(), record));
                    }
                }
                if (fetched.nextOffset() >= cursor.until) {
                    unread.remove(fetched.partition());
                    reader.pause(List.of(fetched.partition()));
                }
            }
        }
        return unread.isEmpty();
    }

    private Row row(TopicPartition partition, LogRecord record) {
        return new Row(
                partition.partition(),
                record.offset(),
                record.timestamp(),
                decode(formats.key(), partition, record, true),
                decode(formats.value(), partition, record, false),
                Arrays.stream(record.headers())
                        .limit(MAX_HEADERS)
                        .map(header ->
                                new Header(ByteFormat.shorten(header.key()), show(ByteFormat.TEXT, header.value())))
                        .toList());
    }

    private Optional<String> decode(ByteFormat format, TopicPartition partition, LogRecord record, boolean isKey) {
        Optional<String> raw = show(format, isKey ? record.key() : record.value());
        if (format != ByteFormat.SERDE || failedDecodings == MAX_FAILED_DECODINGS) {
            return raw;
        }
        try {
            return instance.decode(partition.topic(), record, isKey)
                    .map(ByteFormat::showObject)
                    .or(() -> raw);
        } catch (Exception e) { // also checked ones, which other languages throw undeclared
            failedDecodings++;
            return raw.map(text -> text + ByteFormat.shorten(" (cannot be deserialized: " + e + ")"));
        }
    }

    private static Optional<String> show(ByteFormat format, byte @Nullable [] bytes) {
        return Optional.ofNullable(bytes).map(format::show);
    }

    /**
     * The records, newest first.
     *
     * @param complete false if the time ran out, so that records may be missing
     */
    record Result(List<Row> records, boolean complete) {}

    record Row(
            int partition,
            long offset,
            long timestampMs,
            Optional<String> key,
            Optional<String> value,
            List<Header> headers) {}

    record Header(String key, Optional<String> value) {}

    /** The range of offsets being read in one partition: {@code from} is inclusive, {@code until} exclusive. */
    private static final class Cursor {
        final long logStartOffset;
        long from;
        long until;
        int found;

        Cursor(long logStartOffset, long endOffset) {
            this.logStartOffset = logStartOffset;
            this.from = endOffset;
        }

        long stepBack(long stride) {
            until = from;
            from = Math.max(logStartOffset, from - stride);
            return from;
        }
    }
}
