package io.streamwright.kstream;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Serializes session-windowed keys as the inner key followed by the session end and start, each a big-endian long.
 *
 * <p>Once configured, it is thread-safe if the inner serializer is.
 *
 * @param <T> the keys
 */
public class SessionWindowedSerializer<T> implements WindowedSerializer<T> {

    /** The setting for the class of the inner key serializer. */
    public static final String WINDOWED_INNER_SERIALIZER_CLASS = "windowed.inner.serializer.class";

    private @Nullable Serializer<T> inner;

    /** Creates an instance that must be set up with {@code configure} before use. */
    public SessionWindowedSerializer() {}

    /** Wraps the given key serializer. */
    public SessionWindowedSerializer(Serializer<T> inner) {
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
        inner = InnerSerde.configured(configs, WINDOWED_INNER_SERIALIZER_CLASS, Serializer.class, inner);
        inner.configure(configs, isKey);
    }

    @Override
    public byte @Nullable [] serialize(String topic, @Nullable Windowed<T> data) {
        return data == null ? null : withTimes(serializeBaseKey(topic, data), data.window());
    }

    @Override
    public byte @Nullable [] serialize(String topic, Headers headers, @Nullable Windowed<T> data) {
        return data == null ? null : withTimes(serializeBaseKey(topic, headers, data), data.window());
    }

    private static byte @Nullable [] withTimes(byte @Nullable [] key, Window window) {
        return key == null
                ? null
                : ByteBuffer.allocate(key.length + 2 * Long.BYTES)
                        .put(key)
                        .putLong(window.end())
                        .putLong(window.start())
                        .array();
    }

    @Override
    public byte @Nullable [] serializeBaseKey(String topic, Windowed<T> data) {
        return inner().serialize(topic, data.key());
    }

    @Override
    public byte @Nullable [] serializeBaseKey(String topic, Headers headers, Windowed<T> data) {
        return inner().serialize(topic, headers, data.key());
    }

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
