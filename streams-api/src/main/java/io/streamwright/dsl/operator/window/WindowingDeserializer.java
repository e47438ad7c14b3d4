package io.streamwright.dsl.operator.window;

import io.streamwright.kstream.TimeWindowedDeserializer;
import io.streamwright.kstream.Windowed;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;
import org.jspecify.annotations.Nullable;

/**
 * Deserializes time-windowed keys, taking each window's end from the aggregation's window definition. Custom windows,
 * such as calendar days, need not all have the same size.
 */
public final class WindowingDeserializer<K> extends TimeWindowedDeserializer<K> {
    private final Windowing windowing;

    /** Wraps the deserializer of the plain keys. */
    public WindowingDeserializer(Deserializer<K> keys, Windowing windowing) {
        super(keys, windowing.sizeMs());
        this.windowing = windowing;
    }

    @Override
    public @Nullable Windowed<K> deserialize(String topic, byte @Nullable [] data) {
        return inAssignedWindow(super.deserialize(topic, data));
    }

    @Override
    public @Nullable Windowed<K> deserialize(String topic, Headers headers, byte @Nullable [] data) {
        return inAssignedWindow(super.deserialize(topic, headers, data));
    }

    private @Nullable Windowed<K> inAssignedWindow(@Nullable Windowed<K> key) {
        return key == null || windowing.isUniform()
                ? key
                : new Windowed<>(key.key(), windowing.startingAt(key.window().start()));
    }
}
