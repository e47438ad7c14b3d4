package io.streamwright.task.graph;

import io.streamwright.log.LogRecord;
import io.streamwright.loop.Interrupts;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.RecordMetadata;
import io.streamwright.store.view.CurrentRecord;
import io.streamwright.task.fault.LargestWrite;
import io.streamwright.topology.DecoratedProcessors;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.SourceRecord;
import io.streamwright.topology.UndoLog;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a task's current input record and current node.
 *
 * <p>The node is not reset when a processor throws, so that the error can name it.
 *
 * <p>Confined to the task's thread.
 */
public final class Cursor implements CurrentRecord {
    /**
     * The empty headers returned when there is no current record. The instance is shared, so callers must copy it
     * before keeping it.
     */
    private static final Headers NO_HEADERS = new RecordHeaders();

    private static final int RECORDS_PER_FRAME = 256;

    private final TaskId task;
    private final UserFields userFields;
    private final UndoLog undo = new UndoLog();

    /**
     * Holds the current record and topology node. The holder is replaced often so that it stays in the young generation:
     * storing a reference into an old object costs a memory fence with G1.
     */
    private Frame frame = new Frame();

    private boolean hasDecoratedNodes;
    private long effects;
    private long writtenBytes;
    private @Nullable LargestWrite largestWrite;
    private @Nullable TaskTrace trace;

    Cursor(TaskId task) {
        this.task = task;
        this.userFields = new UserFields(task, undo);
    }

    /** Returns the task's spans; null if it is not traced. */
    public @Nullable TaskTrace trace() {
        return trace;
    }

    void trace(TaskTrace newTrace) {
        trace = newTrace;
    }

    /** Moves to an input record. The timestamp is the extracted one, once that is known. */
    public void enterRecord(@Nullable TopicPartition partition, LogRecord raw, long timestamp) {
        if (++frame.records > RECORDS_PER_FRAME) {
            GraphNode node = frame.node;
            frame = new Frame();
            frame.node = node;
        }
        frame.partition = partition;
        frame.raw = raw;
        frame.inputTimestamp = timestamp;
        frame.timestamp = timestamp;
        frame.record = null;
        frame.elsewhere = null;
        frame.held = null;
        frame.unit = null;
    }

    /** Starts work without an input record, such as a punctuation or a flush before a commit. */
    public void enterWithoutRecord(long timestamp) {
        frame = new Frame();
        frame.inputTimestamp = timestamp;
        frame.timestamp = timestamp;
    }

    /** Returns the source, processor or sink that is running; null if none is. */
    @Nullable
    GraphNode node() {
        return frame.node;
    }

    /** Passes control to a node, or back to the task. An interrupt ends here, or it would fail the calls that follow. */
    public void moveTo(@Nullable GraphNode node) {
        Interrupts.clearLeftOver(task);
        frame.node = node;
        if (hasDecoratedNodes) {
            DecoratedProcessors.collectIn(node == null ? null : node.decorated());
        }
    }

    /** From now on, assigns each processor that a decorator creates to the node that is running. */
    void followDecorators() {
        hasDecoratedNodes = true;
    }

    /** Returns the current record's timestamp in ms since the epoch; -1 before the first record. */
    @Override
    public long timestamp() {
        return frame.timestamp;
    }

    @Override
    public long expiryLimitMs(String store, long timeMs, long storedMs) {
        GraphNode node = frame.node;
        return node == null ? Long.MAX_VALUE : node.time().expiryLimitMs(store, timeMs, storedMs, frame.timestamp);
    }

    void timestamp(long timestamp) {
        frame.timestamp = timestamp;
    }

    /** Returns the current record's headers; empty if there is none. */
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

    /** Returns the timestamp of the input record, punctuation or flush. Forwarding does not change it. */
    long inputTimestamp() {
        return frame.inputTimestamp;
    }

    /**
     * Returns which earlier input record caused the cached or buffered result that is being forwarded; null if no such
     * result is being forwarded.
     */
    @Nullable
    Elsewhere elsewhere() {
        return frame.elsewhere;
    }

    void elsewhere(@Nullable Elsewhere origin) {
        frame.elsewhere = origin;
    }

    /** Returns the derived result that is being worked on; null if the work is for the input record, or a punctuation. */
    @Nullable
    Supplier<HeldResult> held() {
        return frame.held;
    }

    void held(@Nullable Supplier<HeldResult> result) {
        frame.held = result;
    }

    /** Returns the input record that is being worked on; null if there is none, or it only triggered a derived result. */
    @Nullable
    LogRecord ownInput() {
        return frame.held == null ? frame.raw : null;
    }

    @Override
    public void noteEffect() {
        effects++;
        undo.giveUp();
    }

    /** Notes an effect for which the {@link #undoLog} has a step. */
    void noteUndoableEffect() {
        effects++;
    }

    @Override
    public UndoLog undoLog() {
        return undo;
    }

    UserFields userFields() {
        return userFields;
    }

    @Override
    public void noteWrite(int sizeBytes) {
        effects++;
        writtenBytes += sizeBytes;
        if (largestWrite != null) {
            largestWrite.written(sizeBytes);
        }
    }

    @Override
    public void noteCached(long sizeBytes) {
        writtenBytes += sizeBytes;
    }

    /** Returns the size of all store writes and cached updates so far, including those that were replaced or rolled back. */
    public long writtenBytes() {
        return writtenBytes;
    }

    void reportWritesTo(LargestWrite largest) {
        largestWrite = largest;
    }

    /**
     * Counts the changes that the skip of a whole record must undo: store writes, output, emitted results, schedules, and the records
     * given to processors that keep state on the heap.
     */
    public long effects() {
        return effects;
    }

    /** Returns the current unit of work; null if nothing has needed its derivation yet. */
    Derivations.@Nullable Unit unit() {
        return frame.unit;
    }

    void unit(Derivations.@Nullable Unit unit) {
        frame.unit = unit;
    }

    /**
     * Returns the topic, partition and offset of the current input record, or the origin of a buffered record that is
     * being forwarded. Empty in a punctuation.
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

    /** Returns the serialized input record; null if there is none. */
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
     * Describes the current record and node for error messages.
     *
     * @param labels maps a node name to its display name
     */
    String describe(UnaryOperator<String> labels) {
        String processor = frame.node == null ? "" : " processor=" + labels.apply(frame.node.name());
        TopicPartition source = frame.partition;
        return source == null || frame.held != null
                ? processor.strip()
                : "topic=" + source.topic() + " partition=" + source.partition() + " offset=" + offset() + processor;
    }

    /**
     * Identifies the earlier input record that caused a buffered result.
     *
     * @param origin empty if no input record caused it
     */
    record Elsewhere(Optional<RecordMetadata> origin) {}

    private static final class Frame {
        private int records;
        private @Nullable TopicPartition partition;
        private @Nullable LogRecord raw;
        private long inputTimestamp = -1;
        private long timestamp = -1;
        private @Nullable Record<?, ?> record;
        private @Nullable GraphNode node;
        private Derivations.@Nullable Unit unit;
        private @Nullable Supplier<HeldResult> held;
        /**
         * Identifies the earlier input record that caused the cached or buffered result being forwarded; null if no
         * such result is being forwarded.
         */
        private @Nullable Elsewhere elsewhere;
    }
}
