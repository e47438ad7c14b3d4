package io.streamwright.dsl.operator.combine;

import io.streamwright.topology.DefaultSerdesAware;
import io.streamwright.topology.HeldData;
import io.streamwright.topology.RowKind;
import io.streamwright.topology.SerdeFactory;
import io.streamwright.topology.ThreadDefault;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * The values of a combined repartition topic, whose name ends in {@code -combined-repartition}. This is a stored format,
 * with two kinds of record:
 *
 * <ul>
 *   <li>A <em>partial aggregate</em> has the header {@code __streams.partial} with an empty value. Its key is serialized
 *       as in a plain repartition topic, and its value by the value serde of the aggregation's store, which is given the
 *       changelog's topic name. It has the highest timestamp of its records and the headers of the last. With windows,
 *       all its records belong to exactly the windows of that timestamp.
 *   <li>Any other record is a single one, exactly as in a plain repartition topic.
 * </ul>
 *
 * <p>As thread-safe as the serdes that the user gave.
 */
public final class CombinedValues
        implements Serializer<Object>, Deserializer<Object>, DefaultSerdesAware, HeldData.OfTopic {
    public static final String PARTIAL = "__streams.partial";
    private static final Header MARK = new RecordHeader(PARTIAL, new byte[0]);

    private final String topicName;
    private final String store;
    private final @Nullable Serde<Object> values;
    private final @Nullable Serde<Object> aggregates;
    private final ThreadDefault<Serde<Object>> byDefault = new ThreadDefault<>(CombinedValues::fixed);

    /**
     * Creates the format. A null serde selects the configured default.
     *
     * @param topicName without the application id
     */
    public CombinedValues(String topicName, String store, @Nullable Serde<?> values, @Nullable Serde<?> aggregates) {
        this.topicName = topicName;
        this.store = store;
        this.values = values == null ? null : fixed(values);
        this.aggregates = aggregates == null ? null : fixed(aggregates);
    }

    /** Takes the serializer and deserializer once, because a serde may create new ones at each call. */
    @SuppressWarnings("unchecked") // types were checked at the DSL call
    static Serde<Object> fixed(Serde<?> serde) {
        return Serdes.serdeFrom((Serializer<Object>) serde.serializer(), (Deserializer<Object>) serde.deserializer());
    }

    @Override
    public void useDefaults(SerdeFactory keySerde, SerdeFactory valueSerde) {
        byDefault.use(valueSerde);
    }

    @Override
    public boolean needsDefault() {
        return values == null;
    }

    @Override
    public HeldData held(@Nullable Serde<?> keys) {
        return new HeldData(
                RowKind.COMBINED,
                Map.of(
                        HeldData.SINGLE,
                        new HeldData.Part(keys, values),
                        HeldData.PARTIAL,
                        new HeldData.Part(keys, aggregates)),
                store);
    }

    String topic(String applicationId) {
        return applicationId + "-" + topicName;
    }

    /** Returns the format of partial aggregates for the calling thread, given the topic's full name. */
    Partial.Format partials(String topic) {
        String prefix = topic.substring(0, topic.length() - topicName.length());
        return new Partial.Format(orDefault(aggregates, "aggregates"), prefix + store + "-changelog");
    }

    @Override
    public byte[] serialize(String topic, Object value) {
        throw new UnsupportedOperationException("a combined repartition topic is written with headers only");
    }

    @Override
    public byte[] serialize(String topic, Headers headers, Object value) {
        if (value instanceof Partial partial) {
            return partial.bytes(headers.add(MARK));
        }
        if (headers.lastHeader(PARTIAL) != null) {
            headers.remove(PARTIAL); // copied from a dead letter, for example
        }
        return singles().serializer().serialize(topic, headers, value);
    }

    @Override
    public Object deserialize(String topic, byte[] data) {
        throw new UnsupportedOperationException("a combined repartition topic is read with headers only");
    }

    @Override
    public Object deserialize(String topic, Headers headers, byte[] data) {
        return headers.lastHeader(PARTIAL) == null
                ? singles().deserializer().deserialize(topic, headers, data)
                : partials(topic).read(headers.remove(PARTIAL), data);
    }

    private Serde<Object> singles() {
        return orDefault(values, "grouped values");
    }

    private Serde<Object> orDefault(@Nullable Serde<Object> given, String what) {
        return given != null
                ? given
                : byDefault
                        .get()
                        .orElseThrow(() -> new ConfigException(
                                "the " + what + " of store " + store + " have no serde: set default.value.serde"));
    }

    @Override
    public void configure(Map<String, ?> configs, boolean isKey) {}

    @Override
    public void close() {}
}
