package io.streamwright.state;

import java.nio.ByteBuffer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** Marks a store of bytes whose values begin with their timestamps (KIP-258). */
public interface TimestampedBytesStore {

    /** Prefixes a serialized plain value with the 8-byte timestamp -1, meaning unknown. Returns null for null. */
    static byte @Nullable [] convertToTimestampedFormat(byte @Nullable [] plainValue) {
        if (plainValue == null) {
            return null;
        }
        return ByteBuffer.allocate(Long.BYTES + plainValue.length)
                .putLong(ConsumerRecord.NO_TIMESTAMP)
                .put(plainValue)
                .array();
    }
}
