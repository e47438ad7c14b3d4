package io.streamwright.dsl.operator.window;

import io.streamwright.kstream.Windowed;
import io.streamwright.kstream.WindowedSerializer;
import io.streamwright.topology.DefaultSerdesAware;
import io.streamwright.topology.PartitionKeySerializer;
import io.streamwright.topology.SerdeFactory;
import java.util.Map;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Serializes windowed keys for a sink, so that all windows of a key go to the same partition. Each instance belongs to
 * one topology.
 */
public final class WindowedSinkSerializer<K>
        implements Serializer<Windowed<K>>, DefaultSerdesAware, PartitionKeySerializer {
    private final WindowedSerializer<K> keys;

    public WindowedSinkSerializer(WindowedSerializer<K> keys) {
        this.keys = keys;
    }

    @Override
    public void useDefaults(SerdeFactory keySerde, SerdeFactory valueSerde) {
        if (keys instanceof DefaultSerdesAware aware) {
            aware.useDefaults(keySerde, valueSerde);
        }
    }

    @Override
    public void configure(Map<String, ?> configs, boolean isKey) {
        keys.configure(configs, isKey);
    }

    @Override
    public byte @Nullable [] serialize(String topic, @Nullable Windowed<K> data) {
        return keys.serialize(topic, data);
    }

    @Override
    public byte @Nullable [] serialize(String topic, Headers headers, @Nullable Windowed<K> data) {
        return keys.serialize(topic, headers, data);
    }

    @Override
    @SuppressWarnings("unchecked") // the sink has already passed the same key to serialize()
    public byte @Nullable [] partitionKey(String topic, Headers headers, Object key) {
        return keys.serializeBaseKey(topic, headers, (Windowed<K>) key);
    }

    @Override
    public void close() {
        keys.close();
    }
}
