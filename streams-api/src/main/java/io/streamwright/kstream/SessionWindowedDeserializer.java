package io.streamwright.kstream;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Deserializer;

/**
 * Deserializes session-windowed keys, including those of a session store's changelog.
 *
 * <p>Once configured, it is thread-safe if the inner deserializer is.
 *
 * @param <T> the keys
 */
public class SessionWindowedDeserializer<T> extends AbstractWindowedDeserializer<T>
        implements Deserializer<Windowed<T>> {

    /** The setting for the class of the inner key deserializer. */
    public static final String WINDOWED_INNER_DESERIALIZER_CLASS = INNER_CLASS;

    private static final int SUFFIX_BYTES = 2 * Long.BYTES;

    /** Creates an instance that must be set up with {@code configure} before use. */
    public SessionWindowedDeserializer() {
        super(null);
    }

    /** Wraps the given key deserializer. */
    public SessionWindowedDeserializer(Deserializer<T> inner) {
        super(inner);
    }

    @Override
    byte[] keyOf(String topic, byte[] data) {
        int length = data.length - SUFFIX_BYTES;
        if (length < 0) {
            throw new SerializationException("topic " + topic + " has a key of " + data.length
                    + " bytes, which is too short for one in a session");
        }
        return Arrays.copyOf(data, length);
    }

    @Override
    Windowed<T> windowed(T key, String topic, byte[] data) {
        ByteBuffer times = ByteBuffer.wrap(data, data.length - SUFFIX_BYTES, SUFFIX_BYTES);
        long endMs = times.getLong();
        long startMs = times.getLong();
        if (startMs < 0 || endMs < startMs) {
            throw new SerializationException("topic " + topic + " has a key in a session from " + startMs + " to "
                    + endMs + ": it was not written by a serializer of sessions");
        }
        return new Windowed<>(key, new SessionWindow(startMs, endMs));
    }
}
