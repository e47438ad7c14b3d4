package io.streamwright.dsl;

import io.streamwright.kstream.KTable;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * A table that tells which serdes its downstream operators inherit. The replacement jar has this class as
 * {@code KTableImpl}, to which Kafka's Scala DSL casts the result of every {@code count}.
 *
 * @param <S> unused; casts to {@code KTableImpl} give three type arguments
 */
public abstract class TableWithSerdes<K extends @Nullable Object, S, V extends @Nullable Object>
        implements KTable<K, V> {
    protected TableWithSerdes() {}

    /** Returns the key serde, or null for the configured default. */
    public abstract @Nullable Serde<K> keySerde();

    /** Returns the value serde, or null for the configured default. */
    public abstract @Nullable Serde<V> valueSerde();
}
