package io.streamwright.kstream;

import java.nio.ByteBuffer;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Serializes time-windowed keys as the inner key followed by the window start, a big-endian long.
 *
 * <p>Once configured, it is thread-safe if the inner serializer is.
 *
 * @param <T> the keys
 */
public class TimeWindowedSerializer<T> extends AbstractWindowedSerializer<T> implements WindowedSerializer<T> {

    /** The setting for the class of the inner key serializer. */
    public static final String WINDOWED_INNER_SERIALIZER_CLASS = INNER_CLASS;

    /** Creates an instance that must be set up with {@code configure} before use. */
    public TimeWindowedSerializer() {
        super(null);
    }

    /** Wraps the given key serializer. */
    public TimeWindowedSerializer(Serializer<T> inner) {
        super(inner);
    }

    @Override
    byte @Nullable [] withWindow(byte @Nullable [] key, Window window) {
        return key == null
                ? null
                : ByteBuffer.allocate(key.length + Long.BYTES)
                        .put(key)
                        .putLong(window.start())
                        .array();
    }
}
