package io.streamwright.kstream;

import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * A serializer of windowed keys that exposes the inner key, so that all windows of a key go to one partition.
 *
 * <p>Once configured, it is thread-safe if the inner serializer is.
 *
 * @param <T> the keys
 */
public interface WindowedSerializer<T> extends Serializer<Windowed<T>> {

    /** Serializes only the inner key, without the window. These bytes decide the record's partition. */
    byte @Nullable [] serializeBaseKey(String topic, Windowed<T> data);

    /** Serializes only the inner key, without the window. These bytes decide the record's partition. */
    byte @Nullable [] serializeBaseKey(String topic, Headers headers, Windowed<T> data);
}
