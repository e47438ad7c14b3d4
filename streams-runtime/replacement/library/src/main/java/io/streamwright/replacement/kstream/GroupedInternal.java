package io.streamwright.replacement.kstream;

import io.streamwright.kstream.Grouped;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/** A copy of a {@link Grouped} whose options can be read. */
public class GroupedInternal<K, V> extends Grouped<K, V> {
    public GroupedInternal(Grouped<K, V> grouped) {
        super(grouped);
    }

    public @Nullable Serde<K> keySerde() {
        return keySerde;
    }

    public @Nullable Serde<V> valueSerde() {
        return valueSerde;
    }

    public @Nullable String name() {
        return name;
    }
}
