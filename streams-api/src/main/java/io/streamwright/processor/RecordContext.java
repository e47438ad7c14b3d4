package io.streamwright.processor;

import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/** Metadata of the record being processed. Valid only during the call that receives it. */
public interface RecordContext {

    /** Returns the input topic; null in a punctuation. */
    @Nullable
    String topic();

    /** Returns the input partition; -1 in a punctuation. */
    int partition();

    /** Returns the offset in the input partition; -1 in a punctuation. */
    long offset();

    /** Returns the record's timestamp, in milliseconds since the epoch. */
    long timestamp();

    /** Returns the record's headers. */
    Headers headers();

    /** Returns the input record's serialized key, or null if it had none or the bytes were not retained. */
    byte @Nullable [] sourceRawKey();

    /** Returns the input record's serialized value, or null if it had none or the bytes were not retained. */
    byte @Nullable [] sourceRawValue();
}
