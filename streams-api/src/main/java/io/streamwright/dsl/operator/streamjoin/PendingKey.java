package io.streamwright.dsl.operator.streamjoin;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.utils.Bytes;

/**
 * The store key under which a left or outer stream-stream join keeps records that have no match yet. It has the Kafka
 * Streams format: an 8-byte big-endian timestamp, a side byte (1 for left, 0 for right) and the serialized record key.
 */
record PendingKey(long timestamp, JoinSide side, byte[] key) {
    private static final int PREFIX_BYTES = Long.BYTES + 1;
    private static final byte LEFT = 1;
    private static final byte RIGHT = 0;

    /** Returns a bound that sorts after all keys with an earlier timestamp and before all others. */
    static Bytes bound(long timestamp) {
        return Bytes.wrap(
                ByteBuffer.allocate(Long.BYTES).putLong(Math.max(0, timestamp)).array());
    }

    static PendingKey of(Bytes stored) {
        ByteBuffer bytes = ByteBuffer.wrap(stored.get());
        long timestamp = bytes.getLong();
        JoinSide side = bytes.get() == LEFT ? JoinSide.LEFT : JoinSide.RIGHT;
        return new PendingKey(timestamp, side, Arrays.copyOfRange(stored.get(), PREFIX_BYTES, stored.get().length));
    }

    Bytes toBytes() {
        return Bytes.wrap(ByteBuffer.allocate(PREFIX_BYTES + key.length)
                .putLong(timestamp)
                .put(side == JoinSide.LEFT ? LEFT : RIGHT)
                .put(key)
                .array());
    }
}
