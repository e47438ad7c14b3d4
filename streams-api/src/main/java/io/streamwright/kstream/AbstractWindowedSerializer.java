package io.streamwright.kstream;

import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/** A serializer of windowed keys, which leaves the key itself to an inner serializer. */
abstract class AbstractWindowedSerializer<T> implements WindowedSerializer<T> {
    static final String INNER_CLASS = "windowed.inner.serializer.class";

    private @Nullable Serializer<T> inner;

    AbstractWindowedSerializer(@Nullable Serializer<T> inner) {
        this.inner = inner;
    }

    /**
     * Configures the inner serializer, creating it unless it was passed to the constructor.
     *
     * @throws IllegalArgumentException if a required value is missing or conflicts with a constructor argument
     * @throws ConfigException if the configured class cannot be instantiated
     */
    @Override
    public void configure(Map<String, ?> configs, boolean isKey) {
        inner = InnerSerde.configured(configs, INNER_CLASS, Serializer.class, inner);
        inner.configure(configs, isKey);
    }

    @Override
    public byte @Nullable [] serialize(String topic, @Nullable Windowed<T> data) {
        return data == null ? null : withWindow(serializeBaseKey(topic, data), data.window());
    }

    @Override
    public byte @Nullable [] serialize(String topic, Headers headers, @Nullable Windowed<T> data) {
        return data == null ? null : withWindow(serializeBaseKey(topic, headers, data), data.window());
    }

    @Override
    public byte @Nullable [] serializeBaseKey(String topic, Windowed<T> data) {
        return inner().serialize(topic, data.key());
    }

    @Override
    public byte @Nullable [] serializeBaseKey(String topic, Headers headers, Windowed<T> data) {
        return inner().serialize(topic, headers, data.key());
    }

    /** Returns a serialized key followed by its window. */
    abstract byte @Nullable [] withWindow(byte @Nullable [] key, Window window);

    private Serializer<T> inner() {
        return Objects.requireNonNull(
                inner, "the inner serializer is missing: pass it to the constructor, or call configure");
    }

    @Override
    public void close() {
        if (inner != null) {
            inner.close();
        }
    }
}
