package io.streamwright.store.committed;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A half-open range of serialized keys in unsigned lexicographic order.
 *
 * @param start inclusive lower bound; null if unbounded
 * @param end exclusive upper bound; null if unbounded
 */
public record KeyRange(@Nullable Bytes start, @Nullable Bytes end) {

    /** All keys. */
    public static final KeyRange ALL = new KeyRange(null, null);

    private static final int HIGHEST_BYTE = 0xFF;

    /** Returns a range with inclusive bounds; null means unbounded. */
    public static KeyRange closed(@Nullable Bytes from, @Nullable Bytes to) {
        // Appending a zero byte gives a key's immediate successor.
        return new KeyRange(from, to == null ? null : Bytes.wrap(Arrays.copyOf(to.get(), to.get().length + 1)));
    }

    /** Returns the range of all keys that begin with a prefix. */
    public static KeyRange ofPrefix(Bytes prefix) {
        byte[] bytes = prefix.get();
        int length = bytes.length;
        while (length > 0 && (bytes[length - 1] & HIGHEST_BYTE) == HIGHEST_BYTE) {
            length--;
        }
        if (length == 0) {
            return new KeyRange(prefix, null);
        }
        byte[] end = Arrays.copyOf(bytes, length);
        end[length - 1]++;
        return new KeyRange(prefix, Bytes.wrap(end));
    }

    /** Returns a view of the map restricted to this range. */
    public <T> NavigableMap<Bytes, T> of(NavigableMap<Bytes, T> all) {
        if (isEmpty()) {
            return Collections.emptyNavigableMap();
        }
        if (start == null) {
            return end == null ? all : all.headMap(end, false);
        }
        return end == null ? all.tailMap(start, true) : all.subMap(start, true, end, false);
    }

    /** Returns the part of this range that is not before a key. */
    public KeyRange from(Bytes key) {
        return start == null || start.compareTo(key) < 0 ? new KeyRange(key, end) : this;
    }

    /** Returns the part of this range that follows a key in iteration order. */
    public KeyRange beyond(Bytes key, boolean forward) {
        return forward
                ? new KeyRange(Bytes.wrap(Arrays.copyOf(key.get(), key.get().length + 1)), end)
                : new KeyRange(start, key);
    }

    public boolean contains(Bytes key) {
        return (start == null || start.compareTo(key) <= 0) && (end == null || key.compareTo(end) < 0);
    }

    /** Returns the ranges of all other keys, in ascending order. */
    public List<KeyRange> complement() {
        if (isEmpty()) {
            return List.of(ALL);
        }
        List<KeyRange> others = new ArrayList<>();
        if (start != null) {
            others.add(new KeyRange(null, start));
        }
        if (end != null) {
            others.add(new KeyRange(end, null));
        }
        return Collections.unmodifiableList(others);
    }

    /** Returns whether the bounds of another range lie within these. */
    public boolean encloses(KeyRange other) {
        return (start == null || (other.start != null && start.compareTo(other.start) <= 0))
                && (end == null || (other.end != null && other.end.compareTo(end) <= 0));
    }

    /** Returns whether the bounds exclude every key. */
    public boolean isEmpty() {
        return start != null && end != null && KeyBytes.compare(start.get(), 0, start.get().length, end.get()) >= 0;
    }
}
