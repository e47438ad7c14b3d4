package io.streamwright.dsl.operator.streamjoin;

import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * The name and serdes of the store in which a left or outer stream-stream join buffers unmatched records. A null serde
 * selects the configured default.
 *
 * @param closes tracks, for each task, the earliest time at which a buffered record's window may close
 */
record PendingStore<K, V1, V2>(
        String name,
        @Nullable Serde<K> keys,
        @Nullable Serde<V1> left,
        @Nullable Serde<V2> right,
        EarliestCloses closes) {}
