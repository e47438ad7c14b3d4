package io.streamwright.task.graph;

import io.streamwright.errors.StreamsException;
import io.streamwright.log.LogRecord;
import io.streamwright.processor.TimestampExtractor;
import io.streamwright.processor.api.Record;
import io.streamwright.task.fault.FaultContext;
import io.streamwright.task.fault.RecordFaults;
import io.streamwright.task.fault.Setbacks;
import io.streamwright.task.fault.Verdicts;
import io.streamwright.task.fault.Verdicts.Verdict;
import io.streamwright.task.input.InputSource;
import io.streamwright.task.time.FutureTimestamps;
import io.streamwright.topology.DropReason;
import io.streamwright.transaction.LogCallFailedException;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;

/**
 * Deserializes input records and forwards them into the graph.
 *
 * <p>Confined to the task's thread.
 */
final class SourceStep extends GraphNode implements InputSource {
    private final TaskContext task;
    private final RecordFaults faults;
    private final InputFormat keys;
    private final InputFormat values;
    private final boolean serdesUseHeaders;
    private final TimestampExtractor extractor;
    private final boolean takesRecordTimestamp;
    private final FutureTimestamps future;

    /**
     * Creates a source.
     *
     * @param takesRecordTimestamp whether the extractor returns valid record timestamps unchanged, so that the call can
     *     be skipped
     */
    SourceStep(
            String name,
            TaskContext task,
            RecordFaults faults,
            InputFormat keys,
            InputFormat values,
            TimestampExtractor extractor,
            boolean takesRecordTimestamp,
            FutureTimestamps future) {
        super(name, task.clocks().node(name), task.environment().clock());
        this.future = future;
        this.task = task;
        this.faults = faults;
        this.keys = keys;
        this.values = values;
        this.serdesUseHeaders = keys.usesHeaders() || values.usesHeaders();
        this.extractor = extractor;
        this.takesRecordTimestamp = takesRecordTimestamp;
    }

    @Override
    public @Nullable Record<@Nullable Object, @Nullable Object> decode(
            TopicPartition partition, LogRecord record, long partitionTime) {
        if (busy != null) {
            busy.start();
        }
        try {
            Setbacks setbacks = task.setbacksIfAny();
            Verdict verdict = setbacks == null || setbacks.verdicts().isEmpty() || !faults.writesDeadLetters()
                    ? null
                    : setbacks.verdicts().take(Verdicts.idOf(partition, record.offset()));
            if (verdict == null) {
                return read(partition, record, partitionTime);
            }
            leaveOut(verdict, partition, record);
            return null;
        } catch (LogCallFailedException failure) {
            throw failure.thrownIn(Verdicts.idOf(partition, record.offset()));
        } finally {
            if (busy != null) {
                busy.stop();
            }
        }
    }

    /** Leaves a record out before its timestamp can advance any time. */
    private void leaveOut(Verdict verdict, TopicPartition partition, LogRecord record) {
        task.cursor().enterRecord(partition, record, record.timestamp());
        task.setbacks().search().taken(partition, record.offset());
        Record<?, ?> shown = verdict.skips().isEmpty()
                ? forHandler(task.declaredName(partition.topic()), record, verdict.error())
                : null;
        new WorkUnits(task, faults).leaveOut(verdict, this, shown, verdict.hasEffects());
    }

    /** Returns null if the poison record cannot be deserialized, which may be the very cause of the aborts. */
    private @Nullable Record<?, ?> forHandler(String topic, LogRecord record, Exception abort) {
        Headers headers = new RecordHeaders(record.headers());
        try {
            return new Record<@Nullable Object, @Nullable Object>(
                    keys.deserialize(topic, headers, record.key()),
                    values.deserialize(topic, headers, record.value()),
                    Math.max(0, record.timestamp()),
                    headers);
        } catch (Exception e) { // also checked ones, which other languages throw undeclared
            if (!e.equals(abort)) {
                abort.addSuppressed(e);
            }
            return null;
        }
    }

    private @Nullable Record<@Nullable Object, @Nullable Object> read(
            TopicPartition partition, LogRecord record, long partitionTime) {
        task.cursor().enterRecord(partition, record, record.timestamp());
        task.cursor().moveTo(this);
        boolean extracts = !takesRecordTimestamp || record.timestamp() < 0;
        Headers headers = record.headers().length > 0 || extracts || serdesUseHeaders
                ? new RecordHeaders(record.headers())
                : null;
        String topic = task.declaredName(partition.topic());
        InputFormat part = keys;
        Object key;
        Object value;
        try {
            key = keys.deserialize(topic, headers, record.key());
            part = values;
            value = values.deserialize(topic, headers, record.value());
        } catch (Exception e) { // also checked ones, which other languages throw undeclared
            unreadable(partition, record, part, e);
            task.cursor().moveTo(null);
            return null;
        }
        long timestamp = record.timestamp();
        if (extracts) {
            try {
                timestamp = extractor.extract(
                        consumerRecord(partition, record, key, value, Objects.requireNonNull(headers)), partitionTime);
            } catch (Exception e) { // as above
                undated(new Record<@Nullable Object, @Nullable Object>(key, value, Math.max(0, timestamp), headers), e);
                task.cursor().moveTo(null);
                return null;
            }
            if (timestamp < 0) {
                task.reportDrop(name(), DropReason.TIMESTAMP, "its extracted timestamp is " + timestamp);
            }
        }
        task.cursor().moveTo(null);
        if (timestamp < 0) {
            return null;
        }
        Record<@Nullable Object, @Nullable Object> decoded =
                new Record<@Nullable Object, @Nullable Object>(key, value, timestamp, headers);
        StreamsException tooFarAhead = future.check(partition, record.offset(), timestamp);
        if (tooFarAhead != null) {
            faults.askProcessingHandler(task.faultContext(this), decoded, tooFarAhead);
            return null;
        }
        return decoded;
    }

    @Override
    public long previewTimestamp(TopicPartition partition, LogRecord record, long partitionTime) {
        if (takesRecordTimestamp) {
            return record.timestamp();
        }
        Headers headers = new RecordHeaders(record.headers());
        String topic = task.declaredName(partition.topic());
        task.cursor().moveTo(this);
        try {
            Object key = keys.deserialize(topic, headers, record.key());
            Object value = values.deserialize(topic, headers, record.value());
            return extractor.extract(consumerRecord(partition, record, key, value, headers), partitionTime);
        } catch (Exception _) { // the handler gets the failure when the record is decoded
            return ConsumerRecord.NO_TIMESTAMP;
        } finally {
            task.cursor().moveTo(null);
        }
    }

    @Nullable
    Object readKey(TopicPartition partition, LogRecord record) {
        return keys.deserialize(
                task.declaredName(partition.topic()), new RecordHeaders(record.headers()), record.key());
    }

    @Nullable
    Object readValue(TopicPartition partition, LogRecord record, byte[] value) {
        return values.deserialize(task.declaredName(partition.topic()), new RecordHeaders(record.headers()), value);
    }

    /** Handles an exception of the timestamp extractor. Returns normally if the record should be skipped. */
    private void undated(Record<?, ?> record, Exception error) {
        if (FailedCasts.ofKeyOrValue(error, record)) {
            faults.wrongSourceType(task.faultContext(this), record, error);
        }
        faults.undated(task.faultContext(this), record, error);
    }

    private void unreadable(TopicPartition partition, LogRecord record, InputFormat part, Exception error) {
        TaskTrace trace = task.cursor().trace();
        if (trace != null && faults.writesDeadLetters()) { // a store that restores has no transaction
            trace.process(partition, record, null, () -> askHandler(partition, record, part, error));
        } else {
            askHandler(partition, record, part, error);
        }
    }

    private void askHandler(TopicPartition partition, LogRecord record, InputFormat part, Exception error) {
        FaultContext failed = task.faultContext(this);
        faults.unreadable(
                failed.with(new TaskWideContext(task)),
                consumerRecord(partition, record, record.key(), record.value(), new RecordHeaders(record.headers())),
                part.mismatch(size(part.isKey() ? record.key() : record.value())),
                part.remedy(),
                error);
    }

    private static int size(byte @Nullable [] bytes) {
        return bytes == null ? ConsumerRecord.NULL_SIZE : bytes.length;
    }

    private <T> ConsumerRecord<T, T> consumerRecord(
            TopicPartition partition, LogRecord record, @Nullable T key, @Nullable T value, Headers headers) {
        return new ConsumerRecord<>(
                task.declaredName(partition.topic()),
                partition.partition(),
                record.offset(),
                record.timestamp(),
                TimestampType.CREATE_TIME,
                size(record.key()),
                size(record.value()),
                key,
                value,
                headers,
                Optional.empty());
    }

    @Override
    boolean isSource() {
        return true;
    }

    @Override
    void init() {}

    @Override
    public void process(Record<@Nullable Object, @Nullable Object> record) {
        receive(record);
        Cursor cursor = task.cursor();
        cursor.record(record);
        deliver(record, children(), cursor);
        cursor.moveTo(null);
    }

    @Override
    void close() {}
}
