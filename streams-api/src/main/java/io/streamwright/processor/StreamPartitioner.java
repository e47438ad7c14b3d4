package io.streamwright.processor;

import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/** Chooses the partitions that a sink writes a record to. Must be thread-safe, because tasks may share it. */
@FunctionalInterface
public interface StreamPartitioner<K extends @Nullable Object, V extends @Nullable Object> {

    /**
     * Chooses the partitions for a record by its key and value.
     *
     * @return the target partitions, each from 0 to {@code numPartitions - 1}. An empty set drops the record; an empty
     *     {@code Optional} selects the default, which hashes the serialized key
     * @deprecated call the overload with headers; lambdas still implement this one
     */
    @Deprecated
    Optional<Set<Integer>> partitions(String topic, K key, V value, int numPartitions);

    /**
     * Chooses the partitions for a record by its key, value and headers. The engine calls this overload, which by
     * default ignores the headers.
     *
     * @return the target partitions, each from 0 to {@code numPartitions - 1}. An empty set drops the record; an empty
     *     {@code Optional} selects the default, which hashes the serialized key
     */
    default Optional<Set<Integer>> partitions(String topic, K key, V value, Headers headers, int numPartitions) {
        return partitions(topic, key, value, numPartitions);
    }
}
