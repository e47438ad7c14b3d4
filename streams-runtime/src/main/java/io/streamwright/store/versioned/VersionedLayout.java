package io.streamwright.store.versioned;

import io.streamwright.store.committed.KeyRange;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The storage format of a versioned store.
 *
 * <pre>
 * version: 1, key length (4), key, timestamp (8) → 1, value; or 0 for a tombstone
 * moment:  2, timestamp (8), key                 → empty
 * </pre>
 *
 * <p>The versions of a key are adjacent and sorted by time. Each version also has an entry in a time index, called a
 * moment. Once a moment is older than the history retention, the key's earlier versions can be removed.
 *
 * <p>Numbers are big-endian and non-negative, so byte order matches numeric order.
 */
final class VersionedLayout {
    /** The empty value of every entry in the store's index by timestamp, whose keys hold all the information. */
    static final byte[] NOTHING = new byte[0];

    private static final byte VERSION = 1;
    private static final byte MOMENT = 2;
    private static final byte DELETION = 0;
    private static final byte VALUE = 1;
    private static final int VERSION_KEY_START = 1 + Integer.BYTES;
    private static final int MOMENT_KEY_START = 1 + Long.BYTES;

    static final KeyRange ALL_VERSIONS = KeyRange.ofPrefix(Bytes.wrap(new byte[] {VERSION}));

    private VersionedLayout() {}

    /** Returns the store key of a version. */
    static Bytes version(byte[] key, long timestampMs) {
        return Bytes.wrap(ByteBuffer.allocate(VERSION_KEY_START + key.length + Long.BYTES)
                .put(VERSION)
                .putInt(key.length)
                .put(key)
                .putLong(timestampMs)
                .array());
    }

    /** Returns the store keys of a key's versions in an inclusive range of timestamps. */
    static KeyRange versions(byte[] key, long fromMs, long toMs) {
        return KeyRange.closed(version(key, fromMs), version(key, toMs));
    }

    /**
     * Returns whether a store key is that of a record version, and not of a time index entry or the store's metadata.
     */
    static boolean isVersion(Bytes stored) {
        return stored.get()[0] == VERSION;
    }

    /** Extracts the timestamp from {@code version}, the store key of a record version. */
    static long timestampOf(Bytes version) {
        byte[] bytes = version.get();
        return ByteBuffer.wrap(bytes).getLong(bytes.length - Long.BYTES);
    }

    /** Extracts the serialized record key from {@code version}, the store key of a record version. */
    static byte[] keyOf(Bytes version) {
        byte[] bytes = version.get();
        return Arrays.copyOfRange(bytes, VERSION_KEY_START, bytes.length - Long.BYTES);
    }

    /** Encodes a serialized value for the store, or a tombstone marker if {@code value} is null. */
    static byte[] toStored(byte @Nullable [] value) {
        if (value == null) {
            return new byte[] {DELETION};
        }
        return ByteBuffer.allocate(1 + value.length).put(VALUE).put(value).array();
    }

    /** Returns whether stored bytes are a deletion. */
    static boolean isDeletion(byte[] stored) {
        return stored[0] == DELETION;
    }

    /** Decodes the value of a store entry into the serialized record value; null for a tombstone. */
    static byte @Nullable [] fromStored(byte[] stored) {
        return isDeletion(stored) ? null : Arrays.copyOfRange(stored, 1, stored.length);
    }

    /**
     * Returns the store key that lists a version of {@code key} in the index by timestamp, which is used to find
     * expired versions.
     */
    static Bytes moment(long timestampMs, byte[] key) {
        return Bytes.wrap(ByteBuffer.allocate(MOMENT_KEY_START + key.length)
                .put(MOMENT)
                .putLong(timestampMs)
                .put(key)
                .array());
    }

    /**
     * Returns the key range of the store's index by timestamp that lists the versions with timestamps in {@code
     * [startMs, endMs)}.
     */
    static KeyRange moments(long startMs, long endMs) {
        return new KeyRange(moment(startMs, NOTHING), moment(endMs, NOTHING));
    }

    /** Extracts the timestamp from {@code moment}, a key of the store's index by timestamp. */
    static long timeOf(Bytes moment) {
        return ByteBuffer.wrap(moment.get()).getLong(1);
    }

    /** Extracts the serialized record key from {@code moment}, a key of the store's index by timestamp. */
    static byte[] keyOfMoment(Bytes moment) {
        return Arrays.copyOfRange(moment.get(), MOMENT_KEY_START, moment.get().length);
    }
}
