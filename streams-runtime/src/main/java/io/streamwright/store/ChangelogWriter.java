package io.streamwright.store;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** Appends changelog records to the task's open transaction. */
@FunctionalInterface
public interface ChangelogWriter {
    /** Appends a record; a null value deletes the key. The arrays do not change afterwards. */
    void append(TopicPartition changelog, long timestamp, byte[] key, byte @Nullable [] value, Header[] headers);
}
