package io.streamwright.replacement.kstream;

import io.streamwright.kstream.Consumed;
import io.streamwright.processor.TimestampExtractor;
import io.streamwright.replacement.AutoOffsetResetInternal;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/** A copy of a {@link Consumed} whose options can be read. */
public class ConsumedInternal<K, V> extends Consumed<K, V> {
    public ConsumedInternal(Consumed<K, V> consumed) {
        super(consumed);
    }

    public @Nullable Serde<K> keySerde() {
        return keySerde;
    }

    public @Nullable Serde<V> valueSerde() {
        return valueSerde;
    }

    public @Nullable Deserializer<K> keyDeserializer() {
        return keySerde != null ? keySerde.deserializer() : null;
    }

    public @Nullable Deserializer<V> valueDeserializer() {
        return valueSerde != null ? valueSerde.deserializer() : null;
    }

    public @Nullable TimestampExtractor timestampExtractor() {
        return timestampExtractor;
    }

    public @Nullable AutoOffsetResetInternal offsetResetPolicy() {
        return resetPolicy != null ? new AutoOffsetResetInternal(resetPolicy) : null;
    }

    public @Nullable String name() {
        return processorName;
    }
}
