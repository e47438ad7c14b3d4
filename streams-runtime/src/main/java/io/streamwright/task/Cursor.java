package io.streamwright.task;

import io.streamwright.log.LogRecord;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.RecordMetadata;
import io.streamwright.store.view.RecordInWork;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * What a task is working on at this moment: the source record and the node that has it.
 *
 * <p>The node is not reset when a processor throws, so that whoever catches can say where it happened.
 *
 * <p>Owner: the task.
 */
final class Cursor implements RecordInWork {
    /** Copied where they are kept, so that nobody changes them. */
    private static final Headers NO_HEADERS = new RecordHeaders();

    /** Replaced for each record: storing a reference into a long-lived object costs a memory fence with G1. */
    private Frame frame = new Frame();

    /** Points at a record that is to be read. */
    void enterRecord(TopicPartition partition, LogRecord raw) {
        GraphNode node = frame.node;
        frame = new Frame();
        frame.node = node;
        frame.partition = partition;
        frame.raw = raw;
        frame.inputTimestamp = raw.timestamp();
        frame.timestamp = raw.timestamp();
    }

    /** Points at a record that enters the graph, with the timestamp that was extracted for it. */
    void enterRecord(TopicPartition partition, LogRecord raw, long timestamp) {
        enterRecord(partition, raw);
        frame.inputTimestamp = timestamp;
        frame.timestamp = timestamp;
    }

    /** Points at work without a source record: a punctuation or what is emitted at commit. */
    void enterWithoutRecord(long timestamp) {
        frame = new Frame();
        frame.inputTimestamp = timestamp;
        frame.timestamp = timestamp;
    }

    /** Returns the node at work; null outside of the graph. */
    @Nullable
    GraphNode node() {
        return frame.node;
    }

    void moveTo(@Nullable GraphNode node) {
        frame.node = node;
    }

    /** Returns the timestamp of the record at work, in milliseconds since the epoch; -1 before the first. */
    @Override
    public long timestamp() {
        return frame.timestamp;
    }

    @Override
    public long leadMs() {
        GraphNode node = frame.node;
        return node == null ? 0 : node.time().leadMs();
    }

    void timestamp(long timestamp) {
        frame.timestamp = timestamp;
    }

    /** Returns the headers of the record at work; empty if there is none. */
    @Override
    public Headers headers() {
        return frame.record == null ? NO_HEADERS : frame.record.headers();
    }

    /** Returns the record that the current node was given; null if there is none. */
    @Nullable
    Record<?, ?> record() {
        return frame.record;
    }

    void record(@Nullable Record<?, ?> record) {
        frame.record = record;
    }

    /** Returns the timestamp of the source record, or of the work without one, whatever processors forward meanwhile. */
    long inputTimestamp() {
        return frame.inputTimestamp;
    }

    /** Returns where what is at work came from, if that is not the source record; null if it is. */
    @Nullable
    Elsewhere elsewhere() {
        return frame.elsewhere;
    }

    /** Says where what is at work came from; null for the source record. */
    void elsewhere(@Nullable Elsewhere origin) {
        frame.elsewhere = origin;
    }

    /**
     * Returns topic, partition and offset of the record that what is at work came from: the source record, unless something held back
     * is at work; empty in a punctuation.
     */
    Optional<RecordMetadata> recordMetadata() {
        if (frame.elsewhere != null) {
            return frame.elsewhere.origin();
        }
        TopicPartition source = frame.partition;
        return source == null ? Optional.empty() : Optional.of(new SourceRecord(source, offset()));
    }

    @Nullable
    TopicPartition partition() {
        return frame.partition;
    }

    /** Returns the source record as the log holds it; null if there is none. */
    @Nullable
    LogRecord raw() {
        return frame.raw;
    }

    /** Returns the source record's offset; -1 if there is none. */
    long offset() {
        LogRecord source = frame.raw;
        return source == null ? -1 : source.offset();
    }

    /**
     * Returns where the work stands, in words for messages.
     *
     * @param labels returns what a node is called in messages, from its name
     */
    String describe(UnaryOperator<String> labels) {
        String processor = frame.node == null ? "" : " processor=" + labels.apply(frame.node.name());
        TopicPartition source = frame.partition;
        return source == null
                ? processor.strip()
                : "topic=" + source.topic() + " partition=" + source.partition() + " offset=" + offset() + processor;
    }

    /**
     * An earlier record of the input, whose outcome was held back. Immutable.
     *
     * @param origin where it came from; empty if the program made it
     */
    record Elsewhere(Optional<RecordMetadata> origin) {}

    private record SourceRecord(TopicPartition source, long offset) implements RecordMetadata {
        @Override
        public String topic() {
            return source.topic();
        }

        @Override
        public int partition() {
            return source.partition();
        }
    }

    private static final class Frame {
        private @Nullable TopicPartition partition;
        private @Nullable LogRecord raw;
        private long inputTimestamp = -1;
        private long timestamp = -1;
        private @Nullable Record<?, ?> record;
        private @Nullable GraphNode node;
        /** The origin of a buffered record that is being forwarded; null for the current input record. */
        private @Nullable Elsewhere elsewhere;
    }
}
