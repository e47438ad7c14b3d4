package io.streamwright.dsl.operator.async;

import io.streamwright.kstream.AsyncCall;
import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.processor.api.Record;
import io.streamwright.topology.RawInput;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/** Converts between an operator's records and their stored rows. Confined to the task's thread. */
final class RecordCodec<K extends @Nullable Object, V extends @Nullable Object> {
    private final ProcessingContext context;
    private final Serializer<K> keyWriter;
    private final Serializer<V> valueWriter;
    private final Deserializer<K> keyReader;
    private final Deserializer<V> valueReader;
    private final String topic;
    private final String scope;

    private @Nullable RawInput lastInput;
    private int ordinal;

    @SuppressWarnings("unchecked") // the default serdes have no static type
    RecordCodec(ProcessingContext context, String store, @Nullable Serde<K> keySerde, @Nullable Serde<V> valueSerde) {
        Serde<K> keys = keySerde != null ? keySerde : (Serde<K>) context.keySerde();
        Serde<V> values = valueSerde != null ? valueSerde : (Serde<V>) context.valueSerde();
        this.context = context;
        this.keyWriter = keys.serializer();
        this.valueWriter = values.serializer();
        this.keyReader = keys.deserializer();
        this.valueReader = values.deserializer();
        this.topic = context.applicationId() + "-" + store + "-changelog";
        this.scope = topic + " " + context.taskId().partition();
    }

    /**
     * Serializes a record.
     *
     * @param read the input record that it derives from; if there is none, a dead letter holds the record itself
     */
    PendingRow write(Record<K, V> record, @Nullable RawInput read, long sequence) {
        Headers headers = new RecordHeaders(record.headerArray());
        byte[] key = record.key() == null ? null : keyWriter.serialize(topic, headers, record.key());
        byte[] value = record.value() == null ? null : valueWriter.serialize(topic, headers, record.value());
        Header[] all = headers.toArray();
        RawInput input = read != null
                ? read
                : context.recordMetadata()
                        .map(origin -> new RawInput(
                                new TopicPartition(origin.topic(), origin.partition()),
                                origin.offset(),
                                record.timestamp(),
                                key,
                                value,
                                all))
                        .orElseGet(() -> new RawInput(null, -1, record.timestamp(), key, value, all));
        boolean follows = lastInput != null
                && lastInput.offset() == input.offset()
                && lastInput.timestamp() == input.timestamp()
                && Objects.equals(lastInput.partition(), input.partition());
        ordinal = follows ? ordinal + 1 : 0;
        lastInput = input;
        return new PendingRow(sequence, ordinal, record.timestamp(), key, value, all, input);
    }

    @SuppressWarnings("NullAway") // null only if the stream had a null there
    K key(PendingRow row) {
        return row.key() == null ? null : keyReader.deserialize(topic, new RecordHeaders(row.headers()), row.key());
    }

    @SuppressWarnings("NullAway") // as above
    V value(PendingRow row) {
        return row.value() == null
                ? null
                : valueReader.deserialize(topic, new RecordHeaders(row.headers()), row.value());
    }

    AsyncCall<K, V> call(PendingRow row, int attempt) {
        return new Attempt<>(key(row), value(row), attempt, row, scope);
    }

    private record Attempt<K extends @Nullable Object, V extends @Nullable Object>(
            K key, V value, int attempt, PendingRow row, String scope) implements AsyncCall<K, V> {
        @Override
        public String idempotencyKey() {
            return row.idempotencyKey(scope);
        }
    }
}
