package io.streamwright.testing;

import io.streamwright.KeyValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.Supplier;
import org.apache.kafka.common.serialization.Deserializer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the committed records of an output topic of a {@link TopologyTestDriver}.
 *
 * <p>Reading consumes a record, so each is returned once. Confined to the driver's thread.
 *
 * @param <K> the key type
 * @param <V> the value type
 */
public class TestOutputTopic<K, V> {
    private final TopologyTestDriver driver;
    private final String topic;
    private final Deserializer<K> keyDeserializer;
    private final Deserializer<V> valueDeserializer;

    TestOutputTopic(
            TopologyTestDriver driver,
            String topicName,
            Deserializer<K> keyDeserializer,
            Deserializer<V> valueDeserializer) {
        this.driver = driver;
        this.topic = Objects.requireNonNull(topicName, "topicName cannot be null");
        this.keyDeserializer = Objects.requireNonNull(keyDeserializer, "keyDeserializer cannot be null");
        this.valueDeserializer = Objects.requireNonNull(valueDeserializer, "valueDeserializer cannot be null");
    }

    /**
     * Consumes the next record and returns its value.
     *
     * @throws java.util.NoSuchElementException if there is none
     */
    public @Nullable V readValue() {
        return readRecord().value();
    }

    /**
     * Consumes the next record and returns its key and value.
     *
     * @throws java.util.NoSuchElementException if there is none
     */
    @SuppressWarnings("NullAway") // key and value may be null, which KeyValue does not declare
    public KeyValue<K, V> readKeyValue() {
        TestRecord<K, V> record = readRecord();
        return KeyValue.pair(record.key(), record.value());
    }

    /**
     * Consumes and returns the next record.
     *
     * @throws java.util.NoSuchElementException if there is none
     */
    public TestRecord<K, V> readRecord() {
        return driver.read(topic, keyDeserializer, valueDeserializer);
    }

    /** Consumes and returns all unread records. */
    public List<TestRecord<K, V>> readRecordsToList() {
        return readAll(this::readRecord);
    }

    /**
     * Consumes all unread records and returns the last value of each key.
     *
     * @throws IllegalStateException if a record has a null key; it and the records before it are consumed
     */
    @SuppressWarnings("NullAway") // a tombstone's value is null in the map, as in Kafka Streams
    public Map<K, V> readKeyValuesToMap() {
        Map<K, V> last = new HashMap<>();
        while (!isEmpty()) {
            TestRecord<K, V> record = readRecord();
            if (record.key() == null) {
                throw new IllegalStateException("Null keys not allowed with readKeyValuesToMap method");
            }
            last.put(record.key(), record.value());
        }
        return last;
    }

    /** Consumes all unread records and returns their keys and values. */
    public List<KeyValue<K, V>> readKeyValuesToList() {
        return readAll(this::readKeyValue);
    }

    /** Consumes all unread records and returns their values. */
    @SuppressWarnings("NullAway") // a tombstone's value is null in the list, as in Kafka Streams
    public List<V> readValuesToList() {
        return readAll(this::readValue);
    }

    private <T> List<T> readAll(Supplier<T> next) {
        List<T> all = new ArrayList<>();
        while (!isEmpty()) {
            all.add(next.get());
        }
        return all;
    }

    /** Returns the number of unread records. */
    public final long getQueueSize() {
        return driver.queueSize(topic);
    }

    /** Returns whether all records have been read. */
    public final boolean isEmpty() {
        return getQueueSize() == 0;
    }

    @Override
    public String toString() {
        return new StringJoiner(", ", TestOutputTopic.class.getSimpleName() + "[", "]")
                .add("topic='" + topic + "'")
                .add("keyDeserializer=" + keyDeserializer.getClass().getSimpleName())
                .add("valueDeserializer=" + valueDeserializer.getClass().getSimpleName())
                .add("size=" + getQueueSize())
                .toString();
    }
}
