package io.streamwright.testing;

import com.google.common.collect.Sets;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.embedded.EmbeddedLog;
import io.streamwright.log.embedded.EmbeddedLogSettings;
import io.streamwright.log.embedded.coordinator.CoordinatorLimits;
import io.streamwright.log.embedded.execution.LogLimits;
import io.streamwright.log.embedded.storage.MemoryLogStorage;
import io.streamwright.loop.Clock;
import io.streamwright.store.NoteStores;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/** The test driver's in-memory log, with clients for test input and output. Confined to the driver's thread. */
final class DriverLog implements AutoCloseable {
    private static final String NAME = "topology-test-driver";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /**
     * An expiration time that never elapses, so that transactional and producer ids survive when a test advances the
     * clock by years.
     */
    private static final long NEVER_MS = Long.MAX_VALUE / 4;

    private static final Map<String, String> ANY_RECORD =
            Map.of(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, String.valueOf(Integer.MAX_VALUE));

    private final EmbeddedLog log;
    private final EngineLog client;
    private final LogReader reader;
    private final TransactionalWriter writer;
    private final Map<String, Deque<ProducerRecord<byte[], byte[]>>> produced = new LinkedHashMap<>();
    private final Map<Place, Long> pipedTimestamps = new HashMap<>();
    private final InputOffsets offsets;
    private final DriverTopics known;

    private final boolean isLenient;

    DriverLog(Clock clock, DriverTopics known, boolean isLenient) {
        var limits = new LogLimits(
                new CoordinatorLimits(
                        isLenient ? Integer.MAX_VALUE : CoordinatorLimits.DEFAULT.maxTransactionTimeoutMs(), NEVER_MS),
                LogLimits.DEFAULT.tailCacheBytes(),
                LogLimits.DEFAULT.inFlightBytes(),
                NEVER_MS);
        this.isLenient = isLenient;
        this.known = known;
        offsets = new InputOffsets(known::isRead);
        log = EmbeddedLog.byHand(new MemoryLogStorage(NAME), EmbeddedLogSettings.DEFAULT.with(limits), clock);
        client = log.client();
        reader = client.openReader(ReaderOptions.DEFAULT);
        writer = client.openWriter(new WriterOptions(NAME, TIMEOUT, TIMEOUT));
    }

    /** Returns a client for the application. */
    EngineLog newClient() {
        return new DriverLogClient(log.client(), this::offsets, this::create);
    }

    /**
     * Returns the mapping between the log's offsets and the gap-free input offsets that the application sees, after
     * updating it with all records committed so far.
     */
    InputOffsets offsets() {
        takeOutputs();
        return offsets;
    }

    boolean hasTopic(String topic) {
        return client.topics().describe(topic).isPresent();
    }

    Set<String> topics() {
        return client.topics().names();
    }

    void create(String topic, int partitions) {
        create(new TopicSpec(topic, partitions, Map.of()));
    }

    /**
     * Creates a topic, without validating its name if the topology refers to it. Tests often use names that a broker
     * would reject, such as an application id with spaces.
     */
    private void create(TopicSpec topic) {
        if (isLenient) {
            log.createUnchecked(new TopicSpec(topic.name(), topic.partitions(), ANY_RECORD));
        } else if (known.isKnown(topic.name())) {
            log.createUnchecked(topic);
        } else {
            client.topics().create(topic);
        }
    }

    /** Runs the log's timed work that is due. */
    void step() {
        log.step();
    }

    /** Returns the default partition for a key, or 0 for a null key. */
    int partitionOf(String topic, byte @Nullable [] key) {
        return key == null ? 0 : KeyPartitioner.partition(key, partitions(topic));
    }

    int partitions(String topic) {
        return client.topics().describe(topic).map(TopicSpec::partitions).orElse(0);
    }

    /** Writes a record and commits it. */
    void append(
            TopicPartition partition, long timestamp, byte @Nullable [] key, byte @Nullable [] value, Headers headers) {
        writer.begin();
        try {
            writer.append(partition, Math.max(0, timestamp), key, value, headers.toArray());
        } catch (RuntimeException e) {
            writer.abort().join();
            throw e;
        }
        Long next = writer.commit().join().nextOffsets().get(partition);
        if (next == null) {
            throw new IllegalStateException("the log returned no offset for partition " + partition);
        }
        pipedTimestamps.put(new Place(partition, next - 1), timestamp);
    }

    /**
     * Reads the records committed since the last call, queues the application's output for the test to read, and
     * registers the offsets of input records.
     */
    void takeOutputs() {
        assignNewTopics();
        List<FetchedRecords> fetched = reader.poll(Duration.ZERO);
        while (!fetched.isEmpty()) {
            for (FetchedRecords ofPartition : fetched) {
                TopicPartition partition = ofPartition.partition();
                for (LogRecord record : ofPartition.records()) {
                    Long piped = pipedTimestamps.remove(new Place(partition, record.offset()));
                    offsets.add(partition, record.offset(), piped == null ? record.timestamp() : piped);
                    if (piped == null) {
                        take(partition, record);
                    }
                }
            }
            fetched = reader.poll(Duration.ZERO);
        }
    }

    private void assignNewTopics() {
        Set<TopicPartition> assigned = reader.assignment();
        List<TopicPartition> added = new ArrayList<>();
        for (String topic : topics()) {
            if (!assigned.contains(new TopicPartition(topic, 0))) {
                for (int partition = 0; partition < partitions(topic); partition++) {
                    added.add(new TopicPartition(topic, partition));
                }
            }
        }
        if (!added.isEmpty()) {
            List<TopicPartition> all = new ArrayList<>(assigned);
            all.addAll(added);
            reader.assign(all);
            added.forEach(partition -> reader.seek(partition, 0));
        }
    }

    private void take(TopicPartition partition, LogRecord record) {
        produced.computeIfAbsent(partition.topic(), _ -> new ArrayDeque<>())
                .add(new ProducerRecord<>(
                        partition.topic(),
                        partition.partition(),
                        record.timestamp(),
                        record.key(),
                        record.value(),
                        new RecordHeaders(record.headers())));
    }

    /** Returns the topics that the application ever wrote to, except the notes of its aggregations, which no test for Kafka Streams expects. */
    Set<String> producedTopics() {
        return Collections.unmodifiableSet(Sets.filter(produced.keySet(), topic -> !NoteStores.isChangelog(topic)));
    }

    /** Returns the unread committed output of a topic, or null if it never had any. */
    @Nullable
    Deque<ProducerRecord<byte[], byte[]>> produced(String topic) {
        return produced.get(topic);
    }

    @Override
    public void close() {
        writer.close();
        reader.close();
        client.close();
        log.close();
    }

    private record Place(TopicPartition partition, long offset) {}
}
