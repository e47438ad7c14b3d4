package io.streamwright.examples;

import io.streamwright.log.LogClient;
import io.streamwright.log.TopicReader;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.Serde;

/** Reads the committed records of a whole topic. */
public final class Topics {
    private Topics() {}

    public static <K, V> void forEach(
            LogClient log, String topic, Serde<K> keys, Serde<V> values, Consumer<ConsumerRecord<K, V>> action) {
        try (TopicReader<K, V> reader = TopicReader.open(log, topic, keys.deserializer(), values.deserializer())) {
            reader.readAll().forEach(action);
        }
    }

    /** Returns the last value of each key, unless that is a tombstone. */
    public static <K, V> Map<K, V> lastValues(LogClient log, String topic, Serde<K> keys, Serde<V> values) {
        Map<K, V> last = new HashMap<>();
        forEach(log, topic, keys, values, record -> last.compute(record.key(), (_, _) -> record.value()));
        return last;
    }
}
