package io.streamwright.store.committed;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.utils.Bytes;

/** Encodes the entries of a time index: a row's timestamp followed by its key, so that entries sort by time. */
public final class RowTime {
    private static final Bytes NO_KEY = Bytes.wrap(new byte[0]);
    private static final String INDEX_SUFFIX = "#times";

    private RowTime() {}

    /** Returns the storage name of a store's index. It is not a legal topic name, so no user store can have it. */
    public static String indexOf(String store) {
        return store + INDEX_SUFFIX;
    }

    public static boolean isIndex(String name) {
        return name.endsWith(INDEX_SUFFIX);
    }

    /** Returns the key under which the timestamp index lists a store entry: {@code timeMs} followed by {@code key}. */
    public static Bytes of(long timeMs, Bytes key) {
        return Bytes.wrap(KeyBytes.withPrefix(ordered(timeMs), key.get()));
    }

    /** Flips the sign bit, so that unsigned byte order matches numeric order. */
    private static long ordered(long timeMs) {
        return timeMs ^ Long.MIN_VALUE;
    }

    /** Extracts the timestamp, in ms since the epoch, from an entry of the timestamp index. */
    public static long timeOf(Bytes entry) {
        return ordered(ByteBuffer.wrap(entry.get()).getLong());
    }

    /** Extracts the store key from an entry of the timestamp index. */
    public static Bytes keyOf(Bytes entry) {
        return Bytes.wrap(Arrays.copyOfRange(entry.get(), Long.BYTES, entry.get().length));
    }

    /** Returns the index range for an inclusive range of timestamps. */
    public static KeyRange between(long fromMs, long toMs) {
        return new KeyRange(of(fromMs, NO_KEY), toMs == Long.MAX_VALUE ? null : of(toMs + 1, NO_KEY));
    }
}
