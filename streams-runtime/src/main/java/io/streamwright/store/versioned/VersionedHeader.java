package io.streamwright.store.versioned;

import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of a versioned store: its stream time, and how far old versions have been removed.
 *
 * <p>It is an entry of the store, so it is committed, rolled back and recovered together with the versions. It is not
 * written to the changelog; a restore recomputes it.
 *
 * @param observedMs the store's stream time: the highest timestamp written, or less while an input lags in event time;
 *     -1 before the first write
 * @param expiredMs the timestamp before which superseded versions have been removed, using the time index of {@link
 *     VersionedLayout}
 */
record VersionedHeader(long observedMs, long expiredMs) {

    /** The reserved key under which a versioned store keeps this metadata. It sorts after all other entries. */
    static final Bytes KEY = Bytes.wrap(new byte[] {(byte) 0xFF});

    /** The metadata of a versioned store that has never been written to. */
    static final VersionedHeader FRESH = new VersionedHeader(-1, 0);

    /** Deserializes a versioned store's metadata entry; returns null if {@code stored} is null. */
    static @Nullable VersionedHeader of(byte @Nullable [] stored) {
        if (stored == null) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.wrap(stored);
        return new VersionedHeader(bytes.getLong(), bytes.getLong());
    }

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
