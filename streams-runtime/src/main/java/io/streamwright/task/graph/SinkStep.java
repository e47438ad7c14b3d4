package io.streamwright.task.graph;

import com.google.common.primitives.Ints;
import io.streamwright.metrics.MetricGroup;
import io.streamwright.processor.StreamPartitioner;
import io.streamwright.processor.TopicNameExtractor;
import io.streamwright.processor.api.Record;
import io.streamwright.settings.Strictness;
import io.streamwright.store.KeyWatch;
import io.streamwright.task.fault.RecordFaults;
import io.streamwright.task.input.AheadMark;
import io.streamwright.task.input.RecordBytes;
import io.streamwright.task.output.Output;
import io.streamwright.task.output.OutputRecord;
import io.streamwright.topology.DropReason;
import io.streamwright.topology.SinkNode;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Serializes records and appends them to the task's transaction.
 *
 * <p>Each output that cannot be serialized or is rejected is handled separately. If a record goes to several partitions
 * and one copy is dropped, the others are still written.
 *
 * <p>Confined to the task's thread.
 */
final class SinkStep extends GraphNode {
    static final String TOPIC_METRICS = "stream-topic-metrics";

    /** Returned by {@link #serialize} if the exception handler drops the record. */
    private static final byte[] DROPPED = new byte[0];

    private final TaskContext task;
    private final String label;
    private final SinkNode.Target target;
    private final OutputFormat keys;
    private final OutputFormat values;
    private final @Nullable StreamPartitioner<@Nullable Object, @Nullable Object> partitioner;
    private final Output output;
    private final RecordFaults faults;
    private final Map<String, Destination> destinations = new HashMap<>();

    /** Null before the first record, and if each record has its own. */
    private @Nullable Destination fixed;

    private @Nullable MetricGroup metrics;

    private long sent;
    private boolean isWatched = true;

    /**
     * Creates a sink.
     *
     * @param partitioner null to partition by the serialized key
     */
    SinkStep(
            String name,
            TaskContext task,
            SinkNode.Target target,
            OutputFormat keys,
            OutputFormat values,
            @Nullable StreamPartitioner<@Nullable Object, @Nullable Object> partitioner,
            Output output,
            RecordFaults faults) {
        super(name, task.clocks().node(name), task.environment().clock());
        this.task = task;
        this.label = task.label(name);
        this.target = target;
        this.keys = keys;
        this.values = values;
        this.partitioner = partitioner;
        this.output = output;
        this.faults = faults;
    }

    @Override
    void publishMetrics(MetricGroup node) {
        super.publishMetrics(node);
        metrics = node;
    }

    @Override
    long forwarded() {
        return sent;
    }

    @Override
    void init() {}

    @Override
    @SuppressWarnings("ReferenceEquality") // the instance DROPPED is the marker
    void process(Record<@Nullable Object, @Nullable Object> record) {
        receive(record);
        Destination to = fixed != null ? fixed : destinationOf(record);
        if (to == null) {
            return;
        }
        byte[] key = serialize(keys, to.name, record, record.key());
        if (key == DROPPED) {
            return;
        }
        byte[] value = serialize(values, to.name, record, record.value());
        if (value == DROPPED) {
            return;
        }
        if (partitioner == null) {
            send(to, null, key, value, record);
        } else {
            sendPartitioned(partitioner, to, key, value, record);
        }
    }

    /** Writes a tombstone without the value serializer, which may never have seen a null. */
    @SuppressWarnings("ReferenceEquality") // the instance DROPPED is the marker
    void delete(Record<@Nullable Object, @Nullable Object> tombstone) {
        receive(tombstone);
        Destination to = fixed != null ? fixed : Objects.requireNonNull(destinationOf(tombstone));
        byte[] key = serialize(keys, to.name, tombstone, tombstone.key());
        if (key == DROPPED) {
            return;
        }
        if (partitioner == null) {
            send(to, null, key, null, tombstone);
        } else {
            sendPartitioned(partitioner, to, key, null, tombstone);
        }
    }

    /**
     * Returns the topic to write a record to; null if the topic name extractor failed and the exception handler dropped
     * the record.
     */
    @SuppressWarnings("unchecked") // the graph is untyped; types are checked when the topology is built
    private @Nullable Destination destinationOf(Record<@Nullable Object, @Nullable Object> record) {
        if (target instanceof SinkNode.FixedTopic only) {
            fixed = new Destination(
                    task.declaredName(only.topic().resolve(task.environment().applicationId())));
            return fixed;
        }
        TopicNameExtractor<@Nullable Object, @Nullable Object> extractor =
                (TopicNameExtractor<@Nullable Object, @Nullable Object>) ((SinkNode.ChosenTopic) target).extractor();
        try {
            String topic = extractor.extract(
                    record.key(), record.value(), new RecordSnapshot(task.cursor(), task::declaredName));
            if (topic == null) {
                throw new IllegalStateException("the topic name extractor of sink " + name() + " returned null");
            }
            Destination known = destinations.get(topic);
            return known != null ? known : new Destination(topic);
        } catch (Exception e) { // also checked ones, which other languages throw undeclared
            faults.unprocessed(task.faultContext(this), record, e);
            return null;
        }
    }

    private void sendPartitioned(
            StreamPartitioner<@Nullable Object, @Nullable Object> chooser,
            Destination to,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Record<@Nullable Object, @Nullable Object> record) {
        String topic = to.name;
        KafkaException refusal = to.topic.lookUp();
        for (int attempt = 1; refusal != null; attempt++) {
            var refused = new OutputRecord(topic, null, record.timestamp(), key, value, record.headerArray());
            if (!faults.shouldRetry(task.faultContext(name(), label), record.key(), refused, refusal, attempt)) {
                return;
            }
            refusal = to.topic.lookUp();
        }
        Optional<Set<Integer>> chosen;
        try {
            chosen = chooser.partitions(
                    topic, record.key(), record.value(), record.headers(), to.topic.partitionCount());
        } catch (Exception e) { // as above
            faults.unprocessed(task.faultContext(this), record, e);
            return;
        }
        if (chosen.isEmpty()) {
            send(to, null, key, value, record);
            return;
        }
        if (chosen.get().isEmpty()) {
            task.reportDrop(name(), DropReason.UNROUTED, "the partitioner chose no partition of " + topic);
        }
        for (int partition : chosen.get()) {
            send(to, partition, key, value, record);
        }
    }

    private void send(
            Destination to,
            @Nullable Integer partition,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Record<@Nullable Object, @Nullable Object> record) {
        task.noteOutput();
        sent++;
        Header[] headers = record.headerArray();
        if (followsTime) {
            time().forwarded(record.timestamp(), record.timestamp());
            long timeMs = time().readersTimeOf(record.timestamp());
            if (timeMs < record.timestamp()) {
                headers = AheadMark.addTo(headers, timeMs);
            }
        }

        KafkaException refusal = to.topic.send(partition, record.timestamp(), key, value, headers);
        boolean isWritten = true;
        if (refusal != null) {
            var refused = new OutputRecord(to.name, partition, record.timestamp(), key, value, record.headerArray());
            isWritten = faults.refused(task.faultContext(name(), label), record.key(), refused, refusal);
        }
        long bytes = isWritten ? RecordBytes.payload(key, value, headers) : 0;
        if (isWritten) {
            to.count(bytes);
        }
        task.cursor().noteWrite(Ints.saturatedCast(bytes));
    }

    private byte @Nullable [] serialize(
            OutputFormat format,
            String topic,
            Record<@Nullable Object, @Nullable Object> record,
            @Nullable Object data) {
        try {
            byte[] bytes = format.serialize(topic, record, data);
            // The watch of a repartition topic expects each key in the partition of its hash.
            if (isWatched && partitioner == null && format.isKey() && data != null && bytes != null) {
                KeyWatch watch = task.environment().keyWatches().get(topic);
                isWatched = watch != null && watch.observe(data, bytes, format.serializer());
            }
            return bytes;
        } catch (Exception e) { // as above
            faults.unserializable(
                    task.faultContext(this),
                    new ProducerRecord<>(
                            topic, null, record.timestamp(), record.key(), record.value(), record.headers()),
                    format.mismatch(data, topic),
                    e,
                    format.origin(),
                    ifProcessorIsBlamed(record));
            return DROPPED;
        }
    }

    private @Nullable Record<?, ?> ifProcessorIsBlamed(Record<?, ?> record) {
        if (isForwardedTo() && task.environment().strictness() == Strictness.LENIENT) {
            return record;
        }
        return null;
    }

    @Override
    void close() {}

    /** A topic, with the amount that this sink has written to it (KIP-846). */
    private final class Destination {
        private final String name;
        private final Output.Topic topic;
        private long records;
        private long bytes;

        Destination(String name) {
            this.name = name;
            this.topic = output.topic(name);
        }

        void count(long payloadBytes) {
            if (records++ == 0) {
                keep();
            }
            bytes += payloadBytes;
        }

        /** Not before the first record is written, since records can name any number of missing topics. */
        private void keep() {
            destinations.put(name, this);
            if (metrics != null) {
                MetricGroup group = metrics.child(TOPIC_METRICS, "topic", name);
                group.total("records-produced", "records written to the topic", () -> records);
                group.total("bytes-produced", "bytes written to the topic", () -> bytes);
            }
        }
    }

    TopicFormat formatFor(InputFormat keysIn, InputFormat valuesIn) {
        return new TopicFormat(task.declaredName(destination()), keys, values, keysIn, valuesIn);
    }

    /** Returns the name of its topic, or its own label if each record has another. */
    String destination() {
        return target instanceof SinkNode.FixedTopic to
                ? to.topic().resolve(task.environment().applicationId())
                : label;
    }
}
