package io.streamwright.dsl.settings;

import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/** A key serde and a value serde. Null stands for the configured default. */
public record SerdePair<K extends @Nullable Object, V extends @Nullable Object>(
        @Nullable Serde<K> key, @Nullable Serde<V> value) {

    /** Returns this pair with each null serde replaced by the fallback's. */
    public SerdePair<K, V> or(SerdePair<K, V> fallback) {
        return new SerdePair<>(key != null ? key : fallback.key, value != null ? value : fallback.value);
    }
}
