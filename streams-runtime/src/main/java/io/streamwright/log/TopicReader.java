package io.streamwright.log;

import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.loop.Owner;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.serialization.Deserializer;
import org.jspecify.annotations.Nullable;

/**
 * Reads and deserializes the committed records of one topic, from its beginning or from {@linkplain #seek given offsets}.
 *
 * <p>Confined to the first thread that uses it.
 *
 * @param <K> the key type
 * @param <V> the value type
 */
public final class TopicReader<K, V> implements AutoCloseable {
    private final EngineLog client;
    private final boolean ownsClient;
    private final String topic;
    private final Deserializer<K> keyDeserializer;
    private final Deserializer<V> valueDeserializer;
    private final Owner owner;
    private final List<TopicPartition> partitions = new ArrayList<>();
    private final LogReader reader;

    /** The latest iteration of {@link #readAll}, which may hold records that it has fetched and not returned. */
    private @Nullable Remaining iteration;

    private TopicReader(
            EngineLog client,
            boolean ownsClient,
            String topic,
            Deserializer<K> keyDeserializer,
            Deserializer<V> valueDeserializer) {
        this.client = client;
        this.ownsClient = ownsClient;
        this.topic = topic;
        this.keyDeserializer = keyDeserializer;
        this.valueDeserializer = valueDeserializer;
        this.owner = new Owner("reader of topic " + topic);
        TopicSpec spec = client.topics()
                .describe(topic)
                .orElseThrow(() -> new UnknownTopicOrPartitionException(
                        "no topic " + topic + "; the log has " + client.topics().names()));
        this.reader = client.openReader(ReaderOptions.DEFAULT);
        assignUpTo(spec.partitions());
    }

    private void assignUpTo(int partitionCount) {
        List<TopicPartition> added = IntStream.range(partitions.size(), partitionCount)
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
        if (!added.isEmpty()) {
            Map<TopicPartition, Long> starts = client.topics().startOffsets(added);
            partitions.addAll(added);
            reader.assign(partitions);
            starts.forEach(reader::seek);
        }
    }

    /**
     * Opens a reader at the beginning of a topic.
     *
     * @param address of the log, as in {@code bootstrap.servers}
     * @param topic an existing topic
     * @throws UnknownTopicOrPartitionException if there is no such topic
     */
    public static <K, V> TopicReader<K, V> open(
            String address, String topic, Deserializer<K> keyDeserializer, Deserializer<V> valueDeserializer) {
        EngineLog client = LogProviders.open(address, Map.of());
        try {
            return new TopicReader<>(client, true, topic, keyDeserializer, valueDeserializer);
        } catch (RuntimeException failure) {
            client.close();
            throw failure;
        }
    }

    /**
     * Opens a reader at the beginning of a topic, on a client that stays open when the reader is closed.
     *
     * @param client the log
     * @param topic an existing topic
     * @throws UnknownTopicOrPartitionException if there is no such topic
     */
    public static <K, V> TopicReader<K, V> open(
            LogClient client, String topic, Deserializer<K> keyDeserializer, Deserializer<V> valueDeserializer) {
        return new TopicReader<>(EngineLog.of(client), false, topic, keyDeserializer, valueDeserializer);
    }

    /** Returns the topic's partitions in ascending order. */
    public List<TopicPartition> partitions() {
        return List.copyOf(partitions);
    }

    /** Moves to the last stable offset of every partition, skipping the records committed so far. */
    public void seekToEnd() {
        endIteration();
        client.topics().stableOffsets(partitions).forEach(reader::seek);
    }

    /** Continues one partition at an offset, like {@link #seek(Map)}. */
    public void seek(TopicPartition partition, long offset) {
        seek(Map.of(partition, offset));
    }

    /**
     * Continues at the given offsets, such as the {@link #positions} that an earlier reader saved. Other partitions keep
     * their positions. If records from an offset on were deleted, the next read reports that.
     *
     * @throws IllegalArgumentException if the topic has no such partition, or an offset is negative or beyond the
     *     partition's end; no position is changed then
     */
    public void seek(Map<TopicPartition, Long> offsets) {
        endIteration();
        assignAddedPartitions();
        Map<TopicPartition, Long> ends = client.topics().endOffsets(partitions);
        offsets.forEach((partition, offset) -> {
            Long end = ends.get(partition);
            if (end == null) {
                throw new IllegalArgumentException("cannot seek in " + partition + ": the reader has " + partitions);
            }
            if (offset < 0 || offset > end) {
                throw new IllegalArgumentException(
                        "cannot seek to offset " + offset + " of " + partition + ", which ends at " + end);
            }
        });
        offsets.forEach(reader::seek);
    }

    /** Returns, for each partition, the offset at which to continue after the records returned so far. */
    public Map<TopicPartition, Long> positions() {
        owner.check();
        Map<TopicPartition, Long> positions = iteration == null ? new HashMap<>() : iteration.firstUnreturned();
        partitions.forEach(partition -> positions.computeIfAbsent(partition, reader::position));
        return positions;
    }

    private void assignAddedPartitions() {
        assignUpTo(client.topics().partitionCounts(List.of(topic)).getOrDefault(topic, 0));
    }

    /** Ends an unfinished {@link #readAll}, so that the next read gets the records that it did not return. */
    private void endIteration() {
        owner.check();
        if (iteration != null) {
            iteration.end();
            iteration = null;
        }
    }

    /**
     * Returns the next committed records, in offset order within each partition.
     *
     * @param timeout how long to wait for the first record
     * @return the records; empty if none was available
     * @throws SerializationException if the next record cannot be deserialized; the message identifies it, and the next
     *     call skips it
     * @throws OffsetOutOfRangeException if unread records were deleted; the next call continues after them
     */
    public List<ConsumerRecord<K, V>> poll(Duration timeout) {
        endIteration();
        List<ConsumerRecord<K, V>> records = new ArrayList<>();
        List<FetchedRecords> all = pollRetained(timeout);
        for (int index = 0; index < all.size(); index++) {
            FetchedRecords fetched = all.get(index);
            for (LogRecord record : fetched.records()) {
                try {
                    records.add(deserialize(fetched.partition(), record));
                } catch (SerializationException failure) {
                    boolean first = records.isEmpty();
                    reader.seek(fetched.partition(), first ? record.offset() + 1 : record.offset());
                    all.subList(index + 1, all.size()).forEach(this::putBack);
                    if (first) {
                        throw failure;
                    }
                    return records;
                }
            }
        }
        return records;
    }

    private List<FetchedRecords> pollRetained(Duration timeout) {
        try {
            return reader.poll(timeout);
        } catch (OffsetOutOfRangeException outOfRange) {
            client.topics()
                    .startOffsets(outOfRange.partitions())
                    .forEach((partition, start) -> reader.seek(partition, Math.max(start, reader.position(partition))));
            throw outOfRange;
        }
    }

    private void putBack(FetchedRecords fetched) {
        if (!fetched.records().isEmpty()) {
            reader.seek(fetched.partition(), fetched.records().getFirst().offset());
        }
    }

    /**
     * Lazily reads the committed records from the current position to the current last stable offsets, including
     * partitions newly added to the topic. Records committed later are left for the next call.
     *
     * @return a single-use iterable; a record that cannot be deserialized ends it with a {@link
     *     SerializationException}, and the next call or {@link #poll} resumes after that record
     */
    public Iterable<ConsumerRecord<K, V>> readAll() {
        endIteration();
        assignAddedPartitions();
        Map<TopicPartition, Long> ends = client.topics().stableOffsets(partitions);
        return () -> {
            endIteration();
            Remaining remaining = new Remaining(new HashMap<>(ends));
            iteration = remaining;
            return remaining;
        };
    }

    private ConsumerRecord<K, V> deserialize(TopicPartition partition, LogRecord record) {
        Headers headers = new RecordHeaders(record.headers());
        byte[] key = record.key();
        byte[] value = record.value();
        return newRecord(
                partition,
                record,
                key == null ? null : deserialize("key", keyDeserializer, partition, record, headers, key),
                value == null ? null : deserialize("value", valueDeserializer, partition, record, headers, value),
                headers);
    }

    private <T> T deserialize(
            String part,
            Deserializer<T> deserializer,
            TopicPartition partition,
            LogRecord record,
            Headers headers,
            byte[] bytes) {
        try {
            return deserializer.deserialize(topic, headers, bytes);
        } catch (RuntimeException cause) {
            throw new SerializationException(
                    part + " of the record at offset " + record.offset() + " of partition " + partition
                            + " cannot be deserialized by "
                            + deserializer.getClass().getName(),
                    cause);
        }
    }

    @SuppressWarnings("NullAway") // ConsumerRecord allows null keys and values but is not annotated
    private ConsumerRecord<K, V> newRecord(
            TopicPartition partition, LogRecord record, @Nullable K key, @Nullable V value, Headers headers) {
        return new ConsumerRecord<>(
                topic,
                partition.partition(),
                record.offset(),
                record.timestamp(),
                TimestampType.CREATE_TIME,
                record.key() == null ? ConsumerRecord.NULL_SIZE : record.key().length,
                record.value() == null ? ConsumerRecord.NULL_SIZE : record.value().length,
                key,
                value,
                headers,
                Optional.empty());
    }

    @Override
    public void close() {
        reader.close();
        if (ownsClient) {
            client.close();
        }
    }

    /** Reads each partition up to a fixed end offset. */
    private final class Remaining implements Iterator<ConsumerRecord<K, V>> {
        private static final Duration WAIT = Duration.ofSeconds(1);

        private final Map<TopicPartition, Long> ends;
        private final Queue<Fetched> ready = new ArrayDeque<>();

        Remaining(Map<TopicPartition, Long> ends) {
            this.ends = ends;
        }

        @Override
        public boolean hasNext() {
            while (ready.isEmpty() && !ends.isEmpty()) {
                fetch();
            }
            return !ready.isEmpty();
        }

        private void fetch() {
            owner.check();
            ends.entrySet().removeIf(end -> reader.position(end.getKey()) >= end.getValue());
            if (ends.isEmpty()) {
                return;
            }
            List<TopicPartition> others = partitions.stream()
                    .filter(partition -> !ends.containsKey(partition))
                    .toList();
            reader.pause(others);
            try {
                pollRetained(WAIT).forEach(this::take);
            } finally {
                reader.resume(others);
            }
        }

        private void take(FetchedRecords fetched) {
            Long end = ends.get(fetched.partition());
            if (end == null) {
                throw new IllegalStateException("partition " + fetched.partition() + " is paused and was read");
            }
            for (LogRecord record : fetched.records()) {
                if (record.offset() < end) {
                    ready.add(new Fetched(fetched.partition(), record));
                }
            }
            if (fetched.nextOffset() >= end) {
                reader.seek(fetched.partition(), end);
                ends.remove(fetched.partition());
            }
        }

        @Override
        public ConsumerRecord<K, V> next() {
            if (!hasNext()) {
                throw new NoSuchElementException("everything up to the end was read");
            }
            Fetched next = ready.remove();
            try {
                return deserialize(next.partition, next.record);
            } catch (SerializationException failure) {
                end();
                throw failure;
            }
        }

        Map<TopicPartition, Long> firstUnreturned() {
            Map<TopicPartition, Long> offsets = new HashMap<>();
            ready.forEach(fetched -> offsets.putIfAbsent(fetched.partition, fetched.record.offset()));
            return offsets;
        }

        /** Ends the iteration, and seeks back to the records that were fetched and not yet returned. */
        void end() {
            firstUnreturned().forEach(reader::seek);
            ready.clear();
            ends.clear();
        }
    }

    private record Fetched(TopicPartition partition, LogRecord record) {}
}
