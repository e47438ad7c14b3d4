package io.streamwright.runtime.deployment;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import io.streamwright.log.FetchedRecords;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogReader;
import io.streamwright.log.LogRecord;
import io.streamwright.log.OffsetQuery;
import io.streamwright.log.ReaderOptions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the latest rows of a changelog, from a few partitions and within a bounded time. */
final class ChangelogSample {
    private static final Logger LOG = LoggerFactory.getLogger(ChangelogSample.class);
    private static final int MAX_PARTITIONS = 4;
    private static final int OFFSETS_PER_PARTITION = 100;
    private static final int MAX_BYTES = 4 << 20;
    private static final long LOOKUP_WAIT_MS = 2_000;
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int MAX_EMPTY_POLLS = 50;

    private ChangelogSample() {}

    /** Returns rows that no later record has replaced or deleted. A partition that does not respond is left out. */
    static List<LogRecord> of(LogClient log, String topic) {
        List<TopicPartition> all = IntStream.range(
                        0, log.topics().partitionCounts(Set.of(topic)).getOrDefault(topic, 0))
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
        Map<TopicPartition, Long> ends = lookUp(log, all, OffsetQuery.STABLE);
        List<TopicPartition> written = all.stream()
                .filter(partition -> ends.getOrDefault(partition, 0L) > 0)
                .limit(MAX_PARTITIONS)
                .toList();
        if (written.isEmpty()) {
            return List.of();
        }
        Map<TopicPartition, Long> starts = lookUp(log, written, OffsetQuery.START);
        try (LogReader reader = log.openReader(ReaderOptions.DEFAULT.with(ReaderOptions.Purpose.RESTORE))) {
            reader.assign(starts.keySet());
            starts.forEach((partition, start) -> reader.seek(
                    partition, Math.max(start, requireNonNull(ends.get(partition)) - OFFSETS_PER_PARTITION)));
            return read(reader, Maps.filterKeys(ends, starts::containsKey));
        }
    }

    private static List<LogRecord> read(LogReader reader, Map<TopicPartition, Long> ends) {
        Map<Bytes, LogRecord> rows = new LinkedHashMap<>();
        long bytes = 0;
        int emptyPolls = 0;
        while (ends.entrySet().stream().anyMatch(end -> reader.position(end.getKey()) < end.getValue())) {
            List<FetchedRecords> polled = reader.poll(POLL);
            if (polled.isEmpty() && ++emptyPolls == MAX_EMPTY_POLLS) {
                LOG.warn("serdes are not checked against {}, which cannot be read in time", ends.keySet());
                return List.of();
            }
            for (FetchedRecords fetched : polled) {
                for (LogRecord record : fetched.records()) {
                    bytes -= sizeOf(rows.remove(Bytes.wrap(record.key())));
                    if (record.key() != null && record.value() != null && bytes < MAX_BYTES) {
                        rows.put(Bytes.wrap(record.key()), record);
                        bytes += sizeOf(record);
                    }
                }
            }
        }
        return List.copyOf(rows.values());
    }

    private static int sizeOf(@Nullable LogRecord row) {
        return row == null ? 0 : requireNonNull(row.value()).length;
    }

    private static Map<TopicPartition, Long> lookUp(LogClient log, List<TopicPartition> partitions, OffsetQuery query) {
        Map<TopicPartition, CompletableFuture<Long>> responses = log.topics().requestOffsets(partitions, query);
        CompletableFuture.allOf(responses.values().toArray(CompletableFuture<?>[]::new))
                .orTimeout(LOOKUP_WAIT_MS, TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    LOG.warn(
                            "serdes are checked only against those of {} that respond: {}",
                            partitions,
                            failure.toString());
                    return null;
                })
                .join();
        return Map.copyOf(Maps.transformValues(
                Maps.filterValues(responses, offset -> offset.isDone() && !offset.isCompletedExceptionally()),
                CompletableFuture::join));
    }
}
