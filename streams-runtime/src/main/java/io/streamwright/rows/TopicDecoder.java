package io.streamwright.rows;

import com.google.common.base.Suppliers;
import io.streamwright.StreamsConfig;
import io.streamwright.log.LogRecord;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.HeldData;
import io.streamwright.topology.RowKind;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.TopicRef;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/** Reads the records of an application's topics with its own deserializers, for display. As thread-safe as those are. */
public final class TopicDecoder {
    private final Blueprint topology;
    private final String applicationId;
    private final Supplier<@Nullable Serde<?>> defaultKeys;
    private final Supplier<@Nullable Serde<?>> defaultValues;

    public TopicDecoder(Blueprint topology, StreamsConfig config) {
        this.topology = topology;
        this.applicationId = config.applicationId();
        this.defaultKeys = Suppliers.<@Nullable Serde<?>>memoize(config::defaultKeySerde);
        this.defaultValues = Suppliers.<@Nullable Serde<?>>memoize(config::defaultValueSerde);
    }

    /** Returns the user's key or value in a record; empty if it has none, or its serde is not known. Throws what a deserializer throws. */
    public Optional<Object> decode(String topic, LogRecord record, boolean isKey) {
        // A large call is spread over several records.
        return heldIn(topic).filter(data -> data.kind() != RowKind.CALLS).flatMap(data -> {
            var format = new RowFormat(data.kind());
            String part = format.partOf(record);
            HeldData.Part serdes = data.parts().get(part);
            if (serdes == null) {
                return Optional.empty();
            }
            if (isKey) {
                return read(
                        serdes.keys() == null ? defaultKeys.get() : serdes.keys(),
                        format.keyTopic(applicationId, topic, part),
                        format.keyOf(record),
                        record.headers());
            }
            List<Object> values = format.valuesOf(record).stream()
                    .filter(value -> !value.isFormer())
                    .flatMap(value -> read(
                            serdes.values() == null ? defaultValues.get() : serdes.values(),
                            format.valueTopic(applicationId, topic, part, data.aggregation()),
                            value.bytes(),
                            value.headers())
                            .stream())
                    .toList();
            return values.size() > 1 ? Optional.of(values) : values.stream().findAny();
        });
    }

    private static Optional<Object> read(
            @Nullable Serde<?> serde, String topic, byte @Nullable [] bytes, Header[] headers) {
        return serde == null || bytes == null
                ? Optional.empty()
                : Optional.ofNullable(new StoredSerde<>(serde, topic, true).read(bytes, headers));
    }

    private Optional<HeldData> heldIn(String topic) {
        return readerOf(source -> source.names(topic, applicationId))
                .or(() -> topology.storeRestoredFrom(topic, applicationId)
                        .map(store -> store.role().data()))
                .or(() -> readerOf(source -> source.matches(topic)))
                .or(() -> topology.writersOf(Set.of(TopicRef.external(topic))).stream()
                        .flatMap(sink -> sink.serdes().stream())
                        .map(serdes -> HeldData.of(RowKind.RECORDS, serdes.keys(), serdes.values()))
                        .findFirst());
    }

    private Optional<HeldData> readerOf(Predicate<SourceNode> reads) {
        return topology.sources().stream().filter(reads).findFirst().map(source -> source.held(null, null));
    }
}
