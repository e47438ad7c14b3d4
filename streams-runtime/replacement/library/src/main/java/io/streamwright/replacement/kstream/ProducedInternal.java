package io.streamwright.replacement.kstream;

import io.streamwright.kstream.Produced;
import io.streamwright.processor.StreamPartitioner;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/** A copy of a {@link Produced} whose options can be read. */
public class ProducedInternal<K, V> extends Produced<K, V> {
    public ProducedInternal(Produced<K, V> produced) {
        super(produced);
    }

    public @Nullable Serde<K> keySerde() {
        return keySerde;
    }

    public @Nullable Serde<V> valueSerde() {
        return valueSerde;
    }

    public @Nullable StreamPartitioner<? super K, ? super V> streamPartitioner() {
        return partitioner;
    }

    public @Nullable String name() {
        return processorName;
    }
}
