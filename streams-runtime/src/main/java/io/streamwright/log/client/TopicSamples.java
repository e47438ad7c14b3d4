package io.streamwright.log.client;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import io.streamwright.bytes.HeapShare;
import io.streamwright.log.LogRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Reads a few of the oldest and the newest records of a topic, on {@link EngineLog#blockingCalls}. Thread-safe. */
public final class TopicSamples {
    private static final int RECORDS_AT_EACH_END = 20;
    private static final long BYTES_AT_EACH_END = HeapShare.POLL.bytes();
    private static final int MAX_EMPTY_POLLS = 10;
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);

    private final EngineLog log;
    private final ReaderOptions options;

    // Guarded by this.
    private final Map<String, CompletableFuture<ListMultimap<TopicPartition, LogRecord>>> latest = new HashMap<>();

    public TopicSamples(EngineLog log, ReaderOptions.Purpose purpose) {
        this.log = log;
        this.options = ReaderOptions.DEFAULT.with(purpose);
    }

    /**
     * Returns the topic's latest sample, or starts to read one. An outage makes all tasks ask at once, so they share it and must not change
     * it. Partitions that do not respond soon are left out.
     *
     * @param known the sample that the caller has already
     */
    @SuppressWarnings("ReferenceEquality") // a future has no other
    public synchronized CompletableFuture<ListMultimap<TopicPartition, LogRecord>> of(
            String topic, @Nullable CompletableFuture<?> known) {
        CompletableFuture<ListMultimap<TopicPartition, LogRecord>> sample = latest.get(topic);
        if (sample == null || sample == known || sample.isCompletedExceptionally()) {
            sample = BoundedLookup.send(log.blockingCalls(), () -> read(topic));
            latest.put(topic, sample);
        }
        return sample;
    }

    private ListMultimap<TopicPartition, LogRecord> read(String topic) {
        int count =
                log.topics().describe(topic).map(found -> found.partitions()).orElse(0);
        List<TopicPartition> partitions = IntStream.range(0, count)
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
        Map<TopicPartition, Long> starts = log.topics().startOffsets(partitions);
        Map<TopicPartition, Long> ends = log.topics().stableOffsets(partitions);
        Map<TopicPartition, Long> newest = new HashMap<>();
        Map<TopicPartition, Long> oldest = new HashMap<>();
        starts.forEach((partition, start) -> {
            long end = ends.getOrDefault(partition, start);
            if (start < end) {
                oldest.put(partition, start);
            }
            if (start < end - RECORDS_AT_EACH_END) {
                newest.put(partition, end - RECORDS_AT_EACH_END);
            }
        });
        ListMultimap<TopicPartition, LogRecord> sample = ArrayListMultimap.create();
        try (LogReader reader = log.openReader(options, /* isBounded= */ true)) {
            readFrom(newest, reader, sample);
            readFrom(oldest, reader, sample);
        }
        return sample;
    }

    private static void readFrom(
            Map<TopicPartition, Long> offsets, LogReader reader, ListMultimap<TopicPartition, LogRecord> sample) {
        Set<TopicPartition> unread = new HashSet<>(offsets.keySet());
        reader.assign(offsets.keySet());
        offsets.forEach(reader::seek);
        reader.resume(offsets.keySet());
        int emptyPolls = 0;
        long spareBytes = BYTES_AT_EACH_END;
        while (!unread.isEmpty() && spareBytes > 0 && emptyPolls < MAX_EMPTY_POLLS) {
            List<FetchedRecords> polled = reader.poll(POLL_TIMEOUT);
            emptyPolls += polled.isEmpty() ? 1 : 0;
            for (FetchedRecords fetched : polled) {
                for (LogRecord record : Iterables.limit(fetched.records(), RECORDS_AT_EACH_END)) {
                    if (spareBytes > 0) {
                        sample.put(fetched.partition(), record);
                        spareBytes -= Payload.bytesOf(record.key(), record.value(), record.headers());
                    }
                }
                unread.remove(fetched.partition());
                reader.pause(Set.of(fetched.partition()));
            }
        }
    }
}
