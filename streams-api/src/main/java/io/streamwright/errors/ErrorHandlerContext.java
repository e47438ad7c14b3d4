package io.streamwright.errors;

import io.streamwright.processor.ProcessorContext;
import io.streamwright.processor.TaskId;
import java.util.Optional;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * Tells an exception handler in which task and node, and for which input record, an error occurred (KIP-1033,
 * KIP-1034).
 *
 * <p>Valid during the call that it was passed to. In a punctuation there is no input record: topic, raw key and raw
 * value are null, partition and offset are -1, and there are no headers.
 */
public interface ErrorHandlerContext {

    /** Returns the topic of the input record; null in a punctuation. */
    @Nullable
    String topic();

    /** Returns the partition of the input record; -1 in a punctuation. */
    int partition();

    /** Returns the offset of the input record; -1 in a punctuation. */
    long offset();

    /** Returns the headers of the input record; empty in a punctuation. */
    Headers headers();

    /** Returns the name of the source, processor or sink in which the error occurred. */
    String processorNodeId();

    /** Returns the id of the task in which the error occurred. */
    TaskId taskId();

    /** Returns the timestamp of the input record, or of the punctuation, in milliseconds since the epoch. */
    long timestamp();

    /**
     * Returns the input record's serialized key. After a repartition this is the key read from the repartition topic,
     * not from the original source topic.
     *
     * @return null if the record has no key, in a punctuation, or if the bytes are no longer available
     */
    byte @Nullable [] sourceRawKey();

    /**
     * Returns the input record's serialized value. After a repartition this is the value read from the repartition
     * topic, not from the original source topic.
     *
     * @return null if the record has no value, in a punctuation, or if the bytes are no longer available
     */
    byte @Nullable [] sourceRawValue();

    /** Returns the context for deprecated deserialization handlers; empty for other errors. */
    default Optional<ProcessorContext> processorContext() {
        return Optional.empty();
    }
}
