package io.streamwright.kstream;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;
import org.jspecify.annotations.Nullable;

/**
 * Deserializes session-windowed keys, including those of a session store's changelog.
 *
 * <p>Once configured, it is thread-safe if the inner deserializer is.
 *
 * @param <T> the keys
 */
public class SessionWindowedDeserializer<T> implements Deserializer<Windowed<T>> {

    /** The setting for the class of the inner key deserializer. */
    public static final String WINDOWED_INNER_DESERIALIZER_CLASS = "windowed.inner.deserializer.class";

    private static final int SUFFIX_BYTES = 2 * Long.BYTES;

    private @Nullable Deserializer<T> inner;

    /** Creates an instance that must be set up with {@code configure} before use. */
    public SessionWindowedDeserializer() {}

    /** Wraps the given key deserializer. */
    public SessionWindowedDeserializer(Deserializer<T> inner) {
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
        inner = InnerSerde.configured(configs, WINDOWED_INNER_DESERIALIZER_CLASS, Deserializer.class, inner);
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

    private static byte[] keyOf(String topic, byte[] data) {
        int length = data.length - SUFFIX_BYTES;
        if (length < 0) {
            throw new SerializationException("topic " + topic + " has a key of " + data.length
                    + " bytes, which is too short for one in a session");
        }
        return Arrays.copyOf(data, length);
    }

    private static <T> Windowed<T> windowed(T key, String topic, byte[] data) {
        ByteBuffer times = ByteBuffer.wrap(data, data.length - SUFFIX_BYTES, SUFFIX_BYTES);
        long endMs = times.getLong();
        long startMs = times.getLong();
        if (startMs < 0 || endMs < startMs) {
            throw new SerializationException("topic " + topic + " has a key in a session from " + startMs + " to "
                    + endMs + ": it was not written by a serializer of sessions");
        }
        return new Windowed<>(key, new SessionWindow(startMs, endMs));
    }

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
