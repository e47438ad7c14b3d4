package io.streamwright.store;

import com.google.common.base.Throwables;
import io.streamwright.errors.StreamsException;
import io.streamwright.log.LogRecord;
import io.streamwright.loop.Causes;
import io.streamwright.processor.StateStoreContext;
import io.streamwright.settings.Dialect;
import io.streamwright.state.spec.KeyValueStoreSpec;
import io.streamwright.state.spec.OperatorRows;
import io.streamwright.state.spec.StoreSpec;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.ValueLayout;
import io.streamwright.store.view.StoreBytes;
import io.streamwright.topology.DefaultSerdesAware;
import io.streamwright.topology.SerdeFactory;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Serializes and deserializes the keys and values of one store. Null never reaches a serde.
 *
 * <p>Arrays are copied in both directions: a serde may pass its argument through, and user code may change it later. Keys
 * are not copied if they have one of Kafka's serdes that never does so.
 *
 * @param <K> the keys
 * @param <V> the values, without timestamps and headers
 */
public final class StoreSerdes<K, V> {
    private static final Set<Class<?>> UNSHARING_SERDES =
            Set.of(Serdes.StringSerde.class, Serdes.LongSerde.class, Serdes.IntegerSerde.class, Serdes.UUIDSerde.class);

    private final String store;
    /** The topic passed to serdes: the changelog, from which a schema registry derives its subject. */
    private final String topic;

    private final ValueLayout layout;
    private final Part<K> keys;
    private final Part<V> values;
    /**
     * Whether the values have Kafka's serde for longs, as counts do. They are then converted in place, which saves two
     * array copies per update.
     */
    private final boolean holdsLongs;

    private final boolean copiesKeys;

    /** Confined to the task's thread, so queries use {@link #unwatched} serdes. */
    private @Nullable KeyWatch watch;

    private StoreSerdes(String store, String topic, ValueLayout layout, Part<K> keys, Part<V> values) {
        this.layout = layout;
        this.store = store;
        this.topic = topic;
        this.keys = keys;
        this.values = values;
        this.copiesKeys = !UNSHARING_SERDES.contains(keys.serde.getClass());
        this.holdsLongs = !layout.hasHeaders() && values.serde.getClass().equals(Serdes.LongSerde.class);
    }

    /**
     * Creates a store's serdes from those in {@code spec}, falling back to the configured defaults.
     *
     * @param topic the topic name passed to the serdes
     * @throws ConfigException if {@code spec} lacks a serde and there is no default
     */
    static <K, V> StoreSerdes<K, V> of(StoreSpec<?> spec, String topic, StateStoreContext context, StoreBytes rows) {
        StoreSerdes<K, V> serdes = context instanceof Defaults task
                ? of(spec, topic, task::newKeySerde, task::newValueSerde, task.keySerdeFactory())
                : of(spec, topic, context::keySerde, context::valueSerde);
        KeyWatch ofStore = KeyWatch.in(context, spec.name());
        if (ofStore != null && !(spec.valueSerde() instanceof OperatorRows.Holding)) {
            // Only a built-in key-value store is known to be ordered by the user's keys.
            boolean isByKey =
                    spec instanceof KeyValueStoreSpec<?, ?> && spec.location().isPresent();
            serdes.watch = ofStore.over(new KeyWatch.LocalRows(
                    serdes.keys.serde,
                    topic,
                    serdes.layout.hasHeaders(),
                    ((KeyWatch.Source) context)::isRestoring,
                    range -> isByKey ? serdes.firstKey(rows, range) : Optional.empty()));
        }
        return serdes;
    }

    private Optional<LogRecord> firstKey(StoreBytes rows, KeyRange range) {
        return Optional.ofNullable(rows.nearest(range, true))
                .map(row ->
                        new LogRecord(-1, -1, row.key.get(), null, layout.headers(row.value, LogRecord.NO_HEADERS)));
    }

    /** Creates a store's serdes outside a task. The suppliers throw a {@link ConfigException} if there is no default. */
    public static <K, V> StoreSerdes<K, V> of(
            StoreSpec<?> spec, String topic, Supplier<Serde<?>> defaultKeys, Supplier<Serde<?>> defaultValues) {
        return of(spec, topic, defaultKeys, defaultValues, defaultKeys::get);
    }

    @SuppressWarnings("unchecked") // Default serdes of the wrong type fail with a clear message when used.
    private static <K, V> StoreSerdes<K, V> of(
            StoreSpec<?> spec,
            String topic,
            Supplier<Serde<?>> defaultKeys,
            Supplier<Serde<?>> defaultValues,
            SerdeFactory newKeySerde) {
        String store = spec.name();
        Part<K> keys =
                Part.of(store, "key", (Serde<K>) spec.keySerde(), () -> (Serde<K>) defaultKeys.get(), newKeySerde);
        Part<V> values = Part.of(
                store, "value", (Serde<V>) spec.valueSerde(), () -> (Serde<V>) defaultValues.get(), newKeySerde);
        return new StoreSerdes<>(store, topic, ValueLayout.of(spec), keys, values);
    }

    StoreSerdes<K, V> unwatched() {
        return new StoreSerdes<>(store, topic, layout, keys, values);
    }

    /** Returns the same serdes for queries, with another topic name. */
    public StoreSerdes<K, V> withTopic(String other) {
        return new StoreSerdes<>(store, other, layout, keys, values);
    }

    /** Returns serdes for the same store that pass bytes through. */
    StoreSerdes<byte[], byte[]> passingBytes() {
        return new StoreSerdes<>(
                store,
                topic,
                layout,
                new Part<>("key", Serdes.ByteArray(), false),
                new Part<>("value", Serdes.ByteArray(), false));
    }

    public Serializer<K> keySerializer() {
        return keys.serde.serializer();
    }

    /** Serializes a key as a query does, which has no record to take headers from. */
    public byte[] queriedKey(K key) {
        return key(key, headers(null, LogRecord.NO_HEADERS)).get();
    }

    ValueLayout layout() {
        return layout;
    }

    /** Serializes a key. */
    public Bytes key(K key) {
        return key(key, null);
    }

    /** Serializes a key. The serializer may read or add to the headers, if they are not null. */
    Bytes key(K key, @Nullable Headers headers) {
        byte[] bytes = keys.serialize(store, topic, headers, Objects.requireNonNull(key, "key cannot be null"));
        if (bytes == null) {
            throw new NullPointerException("store " + store + ": the key serializer "
                    + keys.serde.serializer().getClass().getName() + " returned null for a key that is not null");
        }
        Bytes own = Bytes.wrap(unshared(bytes));
        if (watch != null && !watch.observe(key, own.get(), keySerializer())) {
            watch = null;
        }
        return own;
    }

    private byte[] unshared(byte[] key) {
        return copiesKeys ? key.clone() : key;
    }

    /** Serializes a key prefix. */
    <P> Bytes prefix(P prefix, Serializer<P> serializer) {
        return Bytes.wrap(serializer.serialize(topic, prefix).clone());
    }

    /** Serializes a value. Returns null if the serializer does, which deletes the key. */
    public byte @Nullable [] value(V value) {
        byte[] bytes = values.serialize(store, topic, null, value);
        return bytes == null ? null : bytes.clone();
    }

    /**
     * Serializes a value and prepends the headers and timestamp, if the store keeps them. Returns null if the
     * serializer does, which deletes the key.
     */
    byte @Nullable [] stored(V value, long timestamp, @Nullable Headers headers) {
        if (holdsLongs && value instanceof Long number) {
            return layout.encodeLong(number, timestamp);
        }
        byte[] bytes = values.serialize(store, topic, headers, value);
        return bytes == null
                ? null
                : layout.encode(bytes, timestamp, headers == null ? LogRecord.NO_HEADERS : headers.toArray());
    }

    /**
     * Deserializes a key.
     *
     * @throws StreamsException if the deserializer fails or returns null
     */
    public K readKey(Bytes key) {
        return readKey(key, null, LogRecord.NO_HEADERS);
    }

    /**
     * Deserializes a key. In a store with headers, the deserializer gets the headers of the entry.
     *
     * @param stored the entry's stored value, which includes its headers; null if the key is absent or deleted
     * @param ofDeletion the headers to use if {@code stored} is null
     */
    K readKey(Bytes key, byte @Nullable [] stored, Header[] ofDeletion) {
        K read = keys.deserialize(store, topic, headers(stored, ofDeletion), unshared(key.get()));
        if (read == null) {
            throw new StreamsException("store " + store + ": the key deserializer "
                    + keys.serde.deserializer().getClass().getName() + " returned null for "
                    + key.get().length + " bytes");
        }
        return read;
    }

    /** Deserializes a value. Returns null if the deserializer does. */
    public @Nullable V readValue(byte[] value) {
        return values.deserialize(store, topic, null, value.clone());
    }

    /** Deserializes a value in another layout than the store's. Returns null if the deserializer does. */
    public @Nullable V readValue(byte[] encoded, ValueLayout other) {
        return values.deserialize(
                store, topic, headers(null, other.headers(encoded, LogRecord.NO_HEADERS)), other.value(encoded));
    }

    /**
     * Deserializes a stored value; returns null if {@code stored} is null or the deserializer returns null.
     *
     * @param shape combines the value with its timestamp and headers into the result, such as a {@code
     *     ValueAndTimestamp}
     */
    <S> @Nullable S read(byte @Nullable [] stored, ValueShape<V, S> shape) {
        if (stored == null) {
            return null;
        }
        Headers headers = headers(stored, LogRecord.NO_HEADERS);
        V value = headers == null ? valueIn(stored) : values.deserialize(store, topic, headers, layout.value(stored));
        return shape.wrap(value, layout.timeOf(stored), headers);
    }

    /** Deserializes the value alone. Returns null if the deserializer does. */
    @SuppressWarnings("unchecked") // V is the type of the serde
    @Nullable
    V valueIn(byte[] stored) {
        return holdsLongs && layout.hasLongValue(stored)
                ? (V) Long.valueOf(layout.longValue(stored))
                : values.deserialize(store, topic, headers(stored, LogRecord.NO_HEADERS), layout.value(stored));
    }

    private @Nullable Headers headers(byte @Nullable [] stored, Header[] ofDeletion) {
        return layout.hasHeaders() ? new RecordHeaders(layout.headers(stored, ofDeletion)) : null;
    }

    /** The context of a task. Each store gets default serdes of its own, since queries call them too. */
    public interface Defaults {
        Serde<?> newKeySerde();

        Serde<?> newValueSerde();

        /** Returns the same factory for all tasks of an application. */
        SerdeFactory keySerdeFactory();
    }

    /**
     * The key serde or the value serde.
     *
     * @param what "key" or "value", for messages
     * @param isDefault whether the serde comes from the configuration
     */
    private record Part<T>(String what, Serde<T> serde, boolean isDefault) {

        static <T> Part<T> of(
                String store,
                String what,
                @Nullable Serde<T> given,
                Supplier<Serde<T>> configured,
                SerdeFactory defaults) {
            if (given != null) {
                if (given.serializer() instanceof DefaultSerdesAware) {
                    useDefaults(given, defaults);
                }
                return new Part<>(what, given, false);
            }
            try {
                return new Part<>(what, configured.get(), true);
            } catch (ConfigException e) {
                ConfigException named =
                        new ConfigException("store " + store + " has no " + what + " serde: give it one, "
                                + "with Materialized.as(\"" + store + "\")." + withSerde(what)
                                + "(...) or as an argument of the "
                                + "Stores method that made its builder, or set default." + what + ".serde");
                named.initCause(e);
                throw named;
            }
        }

        /** Supplies the default key serde to a DSL serde that wraps one. */
        private static void useDefaults(Serde<?> given, SerdeFactory defaultKeys) {
            for (Object side : List.of(given.serializer(), given.deserializer())) {
                if (side instanceof DefaultSerdesAware aware) {
                    aware.useDefaults(defaultKeys, () -> null);
                }
            }
        }

        private static String withSerde(String what) {
            return what.equals("key") ? "withKeySerde" : "withValueSerde";
        }

        byte @Nullable [] serialize(String store, String topic, @Nullable Headers headers, T data) {
            try {
                return headers == null
                        ? serde.serializer().serialize(topic, data)
                        : serde.serializer().serialize(topic, headers, data);
            } catch (Exception e) { // includes undeclared checked exceptions
                if (Dialect.CURRENT.wrapsLikeKafkaStreams() && !(e instanceof ClassCastException)) {
                    Throwables.throwIfUnchecked(e); // operators expect no checked ones
                }
                throw new StreamsException(
                        "store " + store + " cannot serialize a " + what + " of type "
                                + data.getClass().getName() + " with "
                                + nameOf(serde.serializer()) + ", " + origin() + ": " + Causes.message(e),
                        e);
            }
        }

        @Nullable
        T deserialize(String store, String topic, @Nullable Headers headers, byte[] bytes) {
            try {
                return headers == null
                        ? serde.deserializer().deserialize(topic, bytes)
                        : serde.deserializer().deserialize(topic, headers, bytes);
            } catch (Exception e) { // includes undeclared checked exceptions
                if (Dialect.CURRENT.wrapsLikeKafkaStreams()) {
                    Throwables.throwIfUnchecked(e); // operators expect no checked ones
                }
                throw new StreamsException(
                        "store " + store + " cannot read a " + what + " of " + bytes.length + " bytes with "
                                + nameOf(serde.deserializer()) + ", " + origin() + ": " + Causes.message(e),
                        e);
            }
        }

        /** Names a lambda after the class that contains it. */
        private static String nameOf(Object side) {
            Class<?> type = side.getClass();
            return (type.isHidden() ? type.getNestHost() : type).getName();
        }

        private String origin() {
            return isDefault
                    ? "the default from the configuration (default." + what
                            + ".serde): if it does not fit, give the store" + " a serde with Materialized."
                            + withSerde(what) + "(...) or in its Stores builder"
                    : "the " + what + " serde that the store was given";
        }
    }
}
