package io.streamwright.state;

import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;

/**
 * The value serde of a store whose rows have a format of this library. It tells the engine and its tools which, since a store
 * can have any name. Applications do not implement or use it.
 */
public interface OperatorRows {
    /** Returns the format. */
    Kind kind();

    /** The formats. Each is also a serde of raw bytes that declares it. */
    enum Kind implements Serde<byte[]>, OperatorRows {
        /** Timers or delayed records. */
        TIMERS,
        /** Records that wait for a call. */
        CALLS,
        /** Records that wait for a match in a stream join. */
        UNMATCHED,
        /** The subscriptions of a foreign-key join. */
        SUBSCRIPTIONS,
        /** The ids that {@code distinct} has seen among all keys of a partition. */
        IDS;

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
