package io.streamwright.store.versioned;

import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of a versioned store.
 *
 * <p>Stored as an unlogged entry, so it is committed, rolled back and recovered together with the versions. A restore
 * recomputes it from the changelog.
 *
 * @param observedMs the highest timestamp written, held back by the watermark; -1 before the first write
 * @param expiredMs expiry has processed all time index entries before this time; see {@link VersionedLayout}
 */
record VersionedHeader(long observedMs, long expiredMs) {

    /** The store key, which sorts after all versions. */
    static final Bytes KEY = Bytes.wrap(new byte[] {(byte) 0xFF});

    /** The header of a new store. */
    static final VersionedHeader FRESH = new VersionedHeader(-1, 0);

    /** Reads a header; null if there is none. */
    static @Nullable VersionedHeader of(byte @Nullable [] stored) {
        if (stored == null) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.wrap(stored);
        return new VersionedHeader(bytes.getLong(), bytes.getLong());
    }

    /** Returns the stored bytes. */
    byte[] toBytes() {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(observedMs)
                .putLong(expiredMs)
                .array();
    }

    VersionedHeader observing(long timestampMs) {
        return new VersionedHeader(Math.max(observedMs, timestampMs), expiredMs);
    }

    VersionedHeader expiredUpTo(long newExpiredMs) {
        return new VersionedHeader(observedMs, newExpiredMs);
    }
}
