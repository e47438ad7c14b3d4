package io.streamwright.dsl.operator.async;

import com.google.common.hash.Hashing;
import io.streamwright.kstream.AsyncCall;
import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.RecordMetadata;
import io.streamwright.topology.Derivation;
import io.streamwright.topology.InputId;
import io.streamwright.topology.OperatorWork;
import io.streamwright.topology.RawInput;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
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
    private final String store;
    /** What a replay finds the idempotency keys of this operator by. */
    private final String name;

    private final String topic;
    /** Tells the idempotency keys from those of other operators and tasks; null if the calls have none. */
    private final @Nullable TopicPartition scope;

    @SuppressWarnings("unchecked") // the default serdes have no static type
    RecordCodec(ProcessingContext context, CallOperator<K, V> operator, OperatorWork.Host host) {
        Serde<K> keySerde = operator.keySerde();
        Serde<V> valueSerde = operator.valueSerde();
        Serde<K> keys = keySerde != null ? keySerde : (Serde<K>) context.keySerde();
        Serde<V> values = valueSerde != null ? valueSerde : (Serde<V>) context.valueSerde();
        this.context = context;
        this.keyWriter = keys.serializer();
        this.valueWriter = values.serializer();
        this.keyReader = keys.deserializer();
        this.valueReader = values.deserializer();
        this.store = operator.store();
        this.name = host.placeOfUnnamedCall().orElse(store);
        this.topic = context.applicationId() + "-" + operator.store() + "-changelog";
        this.scope = operator.options().hasIdempotencyKey()
                ? new TopicPartition(topic, context.taskId().partition())
                : null;
    }

    /** Serializes a record of the task's current unit of work. */
    PendingRow write(Record<K, V> record, OperatorWork.Host host, long sequence) {
        Headers headers = new RecordHeaders(record.headerArray());
        byte[] key = record.key() == null ? null : keyWriter.serialize(topic, headers, record.key());
        byte[] value = record.value() == null ? null : valueWriter.serialize(topic, headers, record.value());
        var content = new Content(key, value, record.headerArray());
        Derivation work = host.derivation();
        int ordinal = host.nextOrdinal();
        RawInput read = host.input();
        RawInput input = read != null ? read : asInput(content.withHeaders(headers.toArray()));
        Derivation derivation = read != null ? work : new Derivation(nonceOf(work, ordinal), work.path());
        return new PendingRow(
                sequence,
                derivation,
                ordinal,
                record.timestamp(),
                content,
                headers.toArray(),
                new InputId(input.partition(), input.offset(), input.timestamp(), PendingRow.inputNonceOf(derivation)),
                new Content(input.key(), input.value(), input.headers()),
                input.partition() == null ? -1 : input.partition().partition(),
                content);
    }

    /** A record without an input stands in for one, so it needs a nonce of its own. A replay arrives at the same one. */
    private long nonceOf(Derivation work, int ordinal) {
        return Hashing.murmur3_128()
                .newHasher()
                .putLong(work.nonce())
                .putLong(work.path())
                .putInt(ordinal)
                .putUnencodedChars(store)
                .hash()
                .asLong();
    }

    /** Returns the derivation of a record's result, which has the record's idempotency key. */
    Derivation derivationOfResult(PendingRow row) {
        Derivation derivation = row.derivationOfResult(store);
        TopicPartition changelog = scope;
        return changelog == null
                ? derivation
                : derivation.withKey(row.placeOfKey(name), () -> row.idempotencyKey(name, changelog));
    }

    /** The dead letter of a record from a cache, a buffer or a timer holds that record itself. */
    private RawInput asInput(Content record) {
        Optional<RecordMetadata> origin = context.recordMetadata();
        return new RawInput(
                origin.map(from -> new TopicPartition(from.topic(), from.partition()))
                        .orElse(null),
                origin.map(RecordMetadata::offset).orElse(-1L),
                RawInput.DERIVED,
                record.key(),
                record.value(),
                record.headers());
    }

    @SuppressWarnings("NullAway") // null only if the stream had a null there
    K key(PendingRow row) {
        byte[] key = row.content().key();
        return key == null ? null : keyReader.deserialize(topic, new RecordHeaders(row.serdeHeaders()), key);
    }

    @SuppressWarnings("NullAway") // as above
    V value(PendingRow row) {
        byte[] value = row.content().value();
        return value == null ? null : valueReader.deserialize(topic, new RecordHeaders(row.serdeHeaders()), value);
    }

    AsyncCall<K, V> call(PendingRow row, int attempt) {
        return new Attempt<>(key(row), value(row), attempt, row, name, scope);
    }

    private record Attempt<K extends @Nullable Object, V extends @Nullable Object>(
            K key,
            V value,
            int attempt,
            PendingRow row,
            String name,
            @Nullable TopicPartition scope) implements AsyncCall<K, V> {
        @Override
        public String idempotencyKey() {
            if (scope == null) {
                throw new IllegalStateException(
                        "the call has no idempotency key; remove Async.withoutIdempotencyKey()");
            }
            return row.idempotencyKey(name, scope);
        }
    }
}
