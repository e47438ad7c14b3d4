package io.streamwright.dsl.operator.combine;

import static java.util.Objects.requireNonNull;

import io.streamwright.topology.Immutables;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * The aggregate of some records of one key, in a form that user code cannot change: as an immutable object, as bytes, or
 * both. The bytes are read more than once, and a deserializer may remove headers, so it never gets those that are kept with them.
 */
final class Partial {
    private final Format format;
    private final Headers headers;
    private final @Nullable Object immutable;
    private final byte @Nullable [] bytes;

    private Partial(Format format, Headers headers, @Nullable Object immutable, byte @Nullable [] bytes) {
        this.format = format;
        this.headers = headers;
        this.immutable = immutable;
        this.bytes = bytes;
    }

    /** Returns the aggregate, which the caller may change. */
    Object aggregate() {
        return immutable != null ? immutable : format.deserialize(new RecordHeaders(headers), requireNonNull(bytes));
    }

    /** Returns the headers of the last record, with those of the serializer if there are bytes. */
    Headers headers() {
        return headers;
    }

    boolean isSerialized() {
        return bytes != null;
    }

    /** Returns the size of the serialized aggregate and the headers. */
    long sizeBytes() {
        long size = requireNonNull(bytes).length;
        for (Header header : headers) {
            size += header.key().length() + (header.value() == null ? 0 : header.value().length);
        }
        return size;
    }

    /** Returns the serialized aggregate. If that is done only now, the serializer may add to {@code recordHeaders}. */
    byte[] bytes(Headers recordHeaders) {
        return bytes != null ? bytes : format.serialize(recordHeaders, aggregate());
    }

    @Override
    public String toString() {
        return "partial aggregate " + aggregate();
    }

    /**
     * The serde of an aggregation's store. Arrays are copied, because a serde may pass them through.
     *
     * @param topic the name of the store's changelog, under which a schema registry knows the aggregates
     */
    record Format(Serde<Object> serde, String topic) {
        /** Keeps an aggregate. An immutable one is serialized only if {@code measure} is set. */
        Partial hold(Object aggregate, Headers headers, boolean measure) {
            boolean isImmutable = Immutables.include(aggregate);
            byte[] bytes = isImmutable && !measure ? null : serialize(headers, aggregate);
            return new Partial(this, headers, isImmutable ? aggregate : null, bytes);
        }

        /** Deserializes at once, so that a failure goes to the deserialization exception handler. */
        Partial read(Headers headers, byte[] bytes) {
            Headers asWritten = new RecordHeaders(headers);
            Object aggregate = deserialize(headers, bytes);
            return new Partial(this, asWritten, Immutables.include(aggregate) ? aggregate : null, bytes);
        }

        private byte[] serialize(Headers headers, Object aggregate) {
            byte[] bytes = serde.serializer().serialize(topic, headers, aggregate);
            return requireNonNull(bytes, "the store's serializer returned null for an aggregate")
                    .clone();
        }

        private Object deserialize(Headers headers, byte[] bytes) {
            Object aggregate = serde.deserializer().deserialize(topic, headers, bytes.clone());
            return requireNonNull(aggregate, "the store's deserializer returned null for an aggregate");
        }
    }
}
