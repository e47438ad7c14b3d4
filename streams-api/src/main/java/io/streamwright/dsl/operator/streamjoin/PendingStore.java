package io.streamwright.dsl.operator.streamjoin;

import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/** Describes the store of unmatched records. A null serde selects the configured default. */
record PendingStore<K, V1, V2>(
        String name,
        @Nullable Serde<K> keys,
        @Nullable Serde<V1> left,
        @Nullable Serde<V2> right,
        EarliestCloses closes) {}
