package io.streamwright.topology;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * A serialized record as a task has read it.
 *
 * @param partition null if the record was made by an operator, for example in a punctuation
 * @param offset -1 if there is no partition
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record RawInput(
        @Nullable TopicPartition partition,
        long offset,
        long timestamp,
        byte @Nullable [] key,
        byte @Nullable [] value,
        Header[] headers) {
    /** The timestamp of a derived result that stands in for its input, with that position but its own bytes. It is stored. */
    public static final long DERIVED = Long.MIN_VALUE;

    public boolean isDerived() {
        return partition == null || timestamp == DERIVED;
    }
}
