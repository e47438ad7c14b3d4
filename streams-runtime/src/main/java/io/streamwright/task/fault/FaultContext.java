package io.streamwright.task.fault;

import io.streamwright.errors.ErrorHandlerContext;
import io.streamwright.log.LogRecord;
import io.streamwright.processor.ProcessorContext;
import io.streamwright.processor.TaskId;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * The context passed to exception handlers.
 *
 * <p>The headers are those of the original input record, without any that processors added, so that a dead letter
 * reproduces the input.
 *
 * @param processorNodeId the name of the source, processor or sink
 * @param processor that name with its call site in user code, for messages
 * @param timestamp the extracted timestamp of the input record, or the punctuation time
 * @param source the input partition; null if there is no input record
 * @param raw the serialized input record, or else the derived result; null if there is neither
 * @param isDerived whether the failure is not that of an input record
 */
public record FaultContext(
        TaskId taskId,
        String processorNodeId,
        String processor,
        long timestamp,
        @Nullable TopicPartition source,
        @Nullable LogRecord raw,
        boolean isDerived,
        Optional<ProcessorContext> processorContext)
        implements ErrorHandlerContext {

    public FaultContext(
            TaskId taskId,
            String processorNodeId,
            String processor,
            long timestamp,
            @Nullable TopicPartition source,
            @Nullable LogRecord raw) {
        this(taskId, processorNodeId, processor, timestamp, source, raw, source == null, Optional.empty());
    }

    /** Adds the context that deprecated deserialization handlers receive. */
    public FaultContext with(ProcessorContext context) {
        return new FaultContext(
                taskId, processorNodeId, processor, timestamp, source, raw, isDerived, Optional.of(context));
    }

    @Override
    public @Nullable String topic() {
        return source == null ? null : source.topic();
    }

    @Override
    public int partition() {
        return source == null ? -1 : source.partition();
    }

    @Override
    public long offset() {
        return raw == null ? -1 : raw.offset();
    }

    @Override
    public Headers headers() {
        return new RecordHeaders(raw == null ? LogRecord.NO_HEADERS : raw.headers());
    }

    @Override
    public byte @Nullable [] sourceRawKey() {
        return raw == null ? null : raw.key();
    }

    @Override
    public byte @Nullable [] sourceRawValue() {
        return raw == null ? null : raw.value();
    }

    /** Describes the record and node for error messages. */
    String describe() {
        String node = "processor=" + processor;
        return source == null
                ? node
                : "topic=" + source.topic() + " partition=" + source.partition() + " offset=" + offset() + " " + node;
    }
}
