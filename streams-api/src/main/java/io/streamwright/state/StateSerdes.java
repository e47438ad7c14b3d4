package io.streamwright.state;

import static java.util.Objects.requireNonNull;

import io.streamwright.errors.StreamsException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/** The key and value serdes of a custom store, with the topic name to pass to them. Thread-safe if the serdes are. */
public final class StateSerdes<K extends @Nullable Object, V extends @Nullable Object> {
    /** The size of a serialized timestamp, in bytes. */
    public static final int TIMESTAMP_SIZE = 8;

    /** The size of a serialized boolean, in bytes. */
    public static final int BOOLEAN_SIZE = 1;

    private final String topic;
    private final Serde<K> keySerde;
    private final Serde<V> valueSerde;

    /**
     * Creates an instance from the given serdes.
     *
     * @param topic the store's changelog topic, which is passed to the serdes
     */
    public StateSerdes(String topic, Serde<K> keySerde, Serde<V> valueSerde) {
        this.topic = requireNonNull(topic, "topic cannot be null");
        this.keySerde = requireNonNull(keySerde, "key serde cannot be null");
        this.valueSerde = requireNonNull(valueSerde, "value serde cannot be null");
    }

    /**
     * Creates an instance with Kafka's built-in serdes for the given classes.
     *
     * @param topic the store's changelog topic, which is passed to the serdes
     * @throws IllegalArgumentException if {@link Serdes#serdeFrom} does not support one of the classes
     */
    public static <K, V> StateSerdes<K, V> withBuiltinTypes(String topic, Class<K> keyClass, Class<V> valueClass) {
        return new StateSerdes<>(topic, Serdes.serdeFrom(keyClass), Serdes.serdeFrom(valueClass));
    }

    /** Returns the serde of the keys. */
    public Serde<K> keySerde() {
        return keySerde;
    }

    /** Returns the serde of the values. */
    public Serde<V> valueSerde() {
        return valueSerde;
    }

    /** Returns the deserializer of the keys. */
    public Deserializer<K> keyDeserializer() {
        return keySerde.deserializer();
    }

    /** Returns the serializer of the keys. */
    public Serializer<K> keySerializer() {
        return keySerde.serializer();
    }

    /** Returns the deserializer of the values. */
    public Deserializer<V> valueDeserializer() {
        return valueSerde.deserializer();
    }

    /** Returns the serializer of the values. */
    public Serializer<V> valueSerializer() {
        return valueSerde.serializer();
    }

    /** Returns the topic name that is passed to the serdes. */
    public String topic() {
        return topic;
    }

    /**
     * Deserializes a key, using empty headers.
     *
     * @deprecated pass the headers too
     */
    @Deprecated
    public K keyFrom(byte @Nullable [] rawKey) {
        return keyFrom(rawKey, new RecordHeaders());
    }

    /** Deserializes a key. The deserializer is called even if {@code rawKey} is null. */
    public K keyFrom(byte @Nullable [] rawKey, Headers headers) {
        return keySerde.deserializer().deserialize(topic, headers, rawKey);
    }

    /**
     * Deserializes a value, using empty headers.
     *
     * @deprecated pass the headers too
     */
    @Deprecated
    public V valueFrom(byte @Nullable [] rawValue) {
        return valueFrom(rawValue, new RecordHeaders());
    }

    /** Deserializes a value. The deserializer is called even if {@code rawValue} is null. */
    public V valueFrom(byte @Nullable [] rawValue, Headers headers) {
        return valueSerde.deserializer().deserialize(topic, headers, rawValue);
    }

    /**
     * Serializes a key like {@link #rawKey(Object, Headers)}, using empty headers.
     *
     * @deprecated pass the headers too
     */
    @Deprecated
    public byte[] rawKey(K key) {
        return rawKey(key, new RecordHeaders());
    }

    /**
     * Serializes a key, even a null one. The serializer may add headers.
     *
     * @throws StreamsException if the serializer does not match the key's type
     */
    public byte[] rawKey(K key, Headers headers) {
        return raw("key", keySerde.serializer(), key, headers);
    }

    /**
     * Serializes a value like {@link #rawValue(Object, Headers)}, using empty headers.
     *
     * @deprecated pass the headers too
     */
    @Deprecated
    public byte[] rawValue(V value) {
        return rawValue(value, new RecordHeaders());
    }

    /**
     * Serializes a value, even a null one. The serializer may add headers.
     *
     * @throws StreamsException if the serializer does not match the value's type
     */
    public byte[] rawValue(V value, Headers headers) {
        return raw("value", valueSerde.serializer(), value, headers);
    }

    private <T extends @Nullable Object> byte[] raw(String kind, Serializer<T> serializer, T data, Headers headers) {
        try {
            return serializer.serialize(topic, headers, data);
        } catch (ClassCastException e) {
            throw new StreamsException(
                    "serializer " + serializer.getClass().getName() + " cannot take a " + kind + " of type "
                            + (data == null
                                    ? "unknown, as it is null"
                                    : data.getClass().getName())
                            + ": give the serde of that type, or change the default serdes",
                    e);
        }
    }
}
