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
 * Deserializes time-windowed keys. Only the window start is serialized; the end is computed from the window size.
 *
 * <p>Once configured, it is thread-safe if the inner deserializer is.
 *
 * @param <T> the keys
 */
public class TimeWindowedDeserializer<T> implements Deserializer<Windowed<T>> {

    /** Name of the setting that says how large the windows are, in ms. */
    public static final String WINDOW_SIZE_MS_CONFIG = "window.size.ms";

    /** The setting for the class of the inner key deserializer. */
    public static final String WINDOWED_INNER_DESERIALIZER_CLASS = "windowed.inner.deserializer.class";

    private static final int SEQUENCE_BYTES = Integer.BYTES;

    private @Nullable Deserializer<T> inner;
    private @Nullable Long windowSize;
    private boolean isChangelogTopic;

    /** Creates an instance that must be set up with {@code configure} before use. */
    public TimeWindowedDeserializer() {}

    /**
     * Wraps the given key deserializer.
     *
     * @param windowSize in milliseconds; null if it will be configured
     */
    public TimeWindowedDeserializer(Deserializer<T> inner, @Nullable Long windowSize) {
        this.inner = inner;
        this.windowSize = windowSize;
    }

    /** Returns the size of the windows in ms; null if it is not known yet. */
    public @Nullable Long getWindowSize() {
        return windowSize;
    }

    /**
     * Reads the inner deserializer and window size from the configuration, unless they were passed to the constructor.
     *
     * @throws IllegalArgumentException if a required value is missing or conflicts with a constructor argument
     * @throws ConfigException if the configured class cannot be instantiated
     */
    @Override
    public void configure(Map<String, ?> configs, boolean isKey) {
        Object size = configs.get(WINDOW_SIZE_MS_CONFIG);
        if (size != null) {
            Long configured = sizeOf(size);
            if (windowSize != null && !windowSize.equals(configured)) {
                throw new IllegalArgumentException(WINDOW_SIZE_MS_CONFIG + " is " + size
                        + ", but the constructor was given " + windowSize + ": leave one out");
            }
            windowSize = configured;
        }
        if (windowSize == null) {
            throw new IllegalArgumentException(
                    "the window size is missing: pass it to the constructor, or set " + WINDOW_SIZE_MS_CONFIG);
        }
        inner = InnerSerde.configured(configs, WINDOWED_INNER_DESERIALIZER_CLASS, Deserializer.class, inner);
        inner.configure(configs, isKey);
    }

    private static Long sizeOf(Object size) {
        try {
            return size instanceof Number number
                    ? number.longValue()
                    : Long.parseLong(size.toString().trim());
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(WINDOW_SIZE_MS_CONFIG + " is not a number: " + size, e);
        }
    }

    @Override
    public @Nullable Windowed<T> deserialize(String topic, byte @Nullable [] data) {
        return isEmpty(data) ? null : windowed(inner().deserialize(topic, keyOf(topic, data)), data);
    }

    @Override
    public @Nullable Windowed<T> deserialize(String topic, Headers headers, byte @Nullable [] data) {
        return isEmpty(data) ? null : windowed(inner().deserialize(topic, headers, keyOf(topic, data)), data);
    }

    private static boolean isEmpty(byte @Nullable [] data) {
        return data == null || data.length == 0;
    }

    private byte[] keyOf(String topic, byte @Nullable [] data) {
        int length = Objects.requireNonNull(data).length - suffixBytes();
        if (length < 0) {
            throw new SerializationException("topic " + topic + " has a key of " + data.length
                    + " bytes, which is too short for a time-windowed key");
        }
        return Arrays.copyOf(data, length);
    }

    private int suffixBytes() {
        return Long.BYTES + (isChangelogTopic ? SEQUENCE_BYTES : 0);
    }

    private Windowed<T> windowed(T key, byte @Nullable [] data) {
        byte[] bytes = Objects.requireNonNull(data);
        long start = ByteBuffer.wrap(bytes).getLong(bytes.length - suffixBytes());
        Long size = Objects.requireNonNull(
                windowSize, "the window size is missing: pass it to the constructor, or call configure");
        return new Windowed<>(key, TimeWindow.ofSize(start, size));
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

    /** Sets whether keys come from a window store's changelog, where a sequence number follows the window start. */
    public void setIsChangelogTopic(boolean isChangelogTopic) {
        this.isChangelogTopic = isChangelogTopic;
    }
}
