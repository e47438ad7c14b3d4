package io.streamwright.state.spec;

import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * The value serde of a store whose rows have a format of this library. It tells the engine and its tools which, since a store
 * can have any name. Applications do not implement or use it.
 */
public interface OperatorRows {
    /** Returns the format. */
    Kind kind();

    /**
     * A serde of rows that contain a user's keys and values, so that a deployment can check the serdes of those. Null selects the
     * configured default.
     *
     * @param rightValues those of the right stream of a join
     * @param finder returns the record for a dead letter, given a timer's key and payload; empty if it has none
     */
    record Holding(
            Kind kind,
            @Nullable Serde<?> keys,
            @Nullable Serde<?> values,
            @Nullable Serde<?> rightValues,
            BiFunction<byte[], byte[], Optional<Held>> finder)
            implements Serde<byte[]>, OperatorRows {
        /** Declares the payload of a timer. */
        public Holding(Kind kind, @Nullable Serde<?> values, BiFunction<byte[], byte[], Optional<Held>> finder) {
            this(kind, null, values, null, finder);
        }

        /** Declares the rows of a store. */
        public Holding(Kind kind, @Nullable Serde<?> keys, @Nullable Serde<?> values, @Nullable Serde<?> rightValues) {
            this(kind, keys, values, rightValues, (_, _) -> Optional.empty());
        }

        @Override
        public Serializer<byte[]> serializer() {
            return kind.serializer();
        }

        @Override
        public Deserializer<byte[]> deserializer() {
            return kind.deserializer();
        }
    }

    /** The timestamp and serialized value of a record, with the headers that its deserializer gets. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Held(long timestamp, byte @Nullable [] value, Header[] headers) {}

    /** The formats. Each is also a serde of raw bytes that declares it. */
    enum Kind implements Serde<byte[]>, OperatorRows {
        /** A processor's timers. */
        TIMERS,
        /** Records that wait for a call. */
        CALLS,
        /** Records that wait for a match in a stream join. */
        UNMATCHED,
        /** The subscriptions of a foreign-key join. */
        SUBSCRIPTIONS,
        /** The ids that {@code distinct} has seen among all keys of a partition. */
        IDS,
        /** Delayed records. */
        DELAYED;

        @Override
        public Kind kind() {
            return this;
        }

        @Override
        public Serializer<byte[]> serializer() {
            return new ByteArraySerializer();
        }

        @Override
        public Deserializer<byte[]> deserializer() {
            return new ByteArrayDeserializer();
        }
    }
}
