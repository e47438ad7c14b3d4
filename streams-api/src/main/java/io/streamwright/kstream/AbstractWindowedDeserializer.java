package io.streamwright.kstream;

import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;
import org.jspecify.annotations.Nullable;

/** A deserializer of windowed keys, which leaves the key itself to an inner deserializer. */
abstract class AbstractWindowedDeserializer<T> implements Deserializer<Windowed<T>> {
    static final String INNER_CLASS = "windowed.inner.deserializer.class";

    private @Nullable Deserializer<T> inner;

    AbstractWindowedDeserializer(@Nullable Deserializer<T> inner) {
        this.inner = inner;
    }

    /**
     * Configures the inner deserializer, creating it unless it was passed to the constructor.
     *
     * @throws IllegalArgumentException if a required value is missing or conflicts with a constructor argument
     * @throws ConfigException if the configured class cannot be instantiated
     */
    @Override
    public void configure(Map<String, ?> configs, boolean isKey) {
        inner = InnerSerde.configured(configs, INNER_CLASS, Deserializer.class, inner);
        inner.configure(configs, isKey);
    }

    @Override
    public @Nullable Windowed<T> deserialize(String topic, byte @Nullable [] data) {
        return data == null || data.length == 0
                ? null
                : windowed(inner().deserialize(topic, keyOf(topic, data)), topic, data);
    }

    @Override
    public @Nullable Windowed<T> deserialize(String topic, Headers headers, byte @Nullable [] data) {
        return data == null || data.length == 0
                ? null
                : windowed(inner().deserialize(topic, headers, keyOf(topic, data)), topic, data);
    }

    /** Returns the serialized key without its window. */
    abstract byte[] keyOf(String topic, byte[] data);

    /** Returns the key in the window that follows it in {@code data}. */
    abstract Windowed<T> windowed(T key, String topic, byte[] data);

    private Deserializer<T> inner() {
        return Objects.requireNonNull(
                inner, "the inner deserializer is missing: pass it to the constructor, or call configure");
    }

    @Override
    public void close() {
        if (inner != null) {
            inner.close();
        }
    }
}
