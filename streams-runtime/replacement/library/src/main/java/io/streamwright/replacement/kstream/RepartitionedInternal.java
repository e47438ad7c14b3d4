package io.streamwright.replacement.kstream;

import io.streamwright.kstream.Repartitioned;
import io.streamwright.processor.StreamPartitioner;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/** A copy of a {@link Repartitioned} whose options can be read. */
public class RepartitionedInternal<K, V> extends Repartitioned<K, V> {
    public RepartitionedInternal(Repartitioned<K, V> repartitioned) {
        super(repartitioned);
    }

    public @Nullable Serde<K> keySerde() {
        return keySerde;
    }

    public @Nullable Serde<V> valueSerde() {
        return valueSerde;
    }

    public @Nullable StreamPartitioner<K, V> streamPartitioner() {
        return partitioner;
    }

    public @Nullable Integer numberOfPartitions() {
        return numberOfPartitions;
    }

    public @Nullable String name() {
        return name;
    }
}
