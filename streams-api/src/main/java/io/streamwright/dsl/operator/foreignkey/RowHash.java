package io.streamwright.dsl.operator.foreignkey;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** The 128-bit Murmur3 hash of a left row's serialized value, as in Kafka Streams. Used to detect stale responses. */
record RowHash(long first, long second) {
    static final int BYTES = 2 * Long.BYTES;

    /** Belongs to no row, and asks the left row to subscribe again. In a subscription, it asks for that response. */
    static final RowHash RENEW = new RowHash(0, 0);

    /** Belongs to no row, and says that no more responses come from a foreign key that the row has left. */
    static final RowHash LEFT = new RowHash(0, 1);

    private static final int SEED = 104729;
    private static final HashFunction MURMUR = Hashing.murmur3_128(SEED);

    /** Returns the hash of a serialized value. */
    static RowHash of(byte[] value) {
        ByteBuffer halves = ByteBuffer.wrap(MURMUR.hashBytes(value).asBytes()).order(ByteOrder.LITTLE_ENDIAN);
        return new RowHash(halves.getLong(), halves.getLong());
    }

    static RowHash from(ByteBuffer buffer) {
        return new RowHash(buffer.getLong(), buffer.getLong());
    }

    void to(ByteBuffer buffer) {
        buffer.putLong(first).putLong(second);
    }
}
