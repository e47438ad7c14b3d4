package io.streamwright.topology;

import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * A key serializer whose keys are partitioned by only one of their components, unless a custom partitioner is set. This
 * sends all windows of a key to the same partition.
 */
public interface PartitionKeySerializer {

    /** Returns the bytes to hash for partitioning, or null if the key does not determine the partition. */
    byte @Nullable [] partitionKey(String topic, Headers headers, Object key);
}
