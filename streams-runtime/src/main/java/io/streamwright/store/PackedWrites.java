package io.streamwright.store;

import io.streamwright.store.committed.KeyBytes;
import io.streamwright.store.memory.EntryArena;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The writes of an {@link Overlay} or the rows of an {@link UpdatePacker}, in the pooled chunks of an arena. The address of a key's entry is the id of its write.
 *
 * <pre>
 * value of an entry:  timestamp (8), serial (4), address of the holder (4), length or -1 for a deletion (4), hidden (1), room
 * </pre>
 *
 * <p>A write's value is in the room of its holder. That is its own entry until the value outgrows it, and then a replaced entry without a
 * key. Such holders have a few sizes, so that other values can take them over.
 *
 * <p>Not thread-safe, but any number of threads may read while none writes.
 */
final class PackedWrites {
    private static final int TIMESTAMP = 0;
    private static final int SERIAL = 8;
    private static final int HOLDER = 12;
    private static final int LENGTH = 16;
    private static final int HIDDEN = 20;
    private static final int ROOM = 21;
    private static final int DELETION = -1;
    private static final int MIN_ROOM_STEP = 16;
    private static final int ROOM_STEPS_PER_DOUBLING = 4;
    private static final byte[] NO_KEY = {};

    final EntryArena arena;

    /** The first unused holder of each size. Its own field for a holder has the next. */
    private final Map<Integer, Integer> unused = new HashMap<>();

    private long bytes;

    PackedWrites(long expectedBytes) {
        arena = new EntryArena(expectedBytes);
    }

    /** Adds a write, and returns its id. */
    int add(byte[] key, byte @Nullable [] value) {
        int room = value == null ? 0 : value.length;
        int id = arena.reserve(key, ROOM + room);
        bytes += key.length + room;
        setHidden(id, false);
        setInt(id, HOLDER, id);
        setValue(id, value);
        return id;
    }

    /** Replaces the value of a write. Unless this is a deletion, any earlier {@link #change} becomes invalid. */
    void setValue(int id, byte @Nullable [] value) {
        if (value != null) {
            int holder = getInt(id, HOLDER);
            if (value.length > roomOf(holder)) {
                int former = holder;
                holder = holderFor(value.length);
                setInt(id, HOLDER, holder);
                if (former != id) {
                    setInt(former, HOLDER, unused.getOrDefault(roomOf(former), EntryArena.NONE));
                    unused.put(roomOf(former), former);
                }
            }
            System.arraycopy(value, 0, arena.chunk(holder), arena.valueStart(holder) + ROOM, value.length);
        }
        setInt(id, LENGTH, value == null ? DELETION : value.length);
    }

    private int holderFor(int length) {
        int step = Math.max(MIN_ROOM_STEP, Integer.highestOneBit(length) / ROOM_STEPS_PER_DOUBLING);
        int room = (length + step - 1) / step * step;
        int holder = unused.getOrDefault(room, EntryArena.NONE);
        if (holder != EntryArena.NONE) {
            unused.put(room, getInt(holder, HOLDER));
            return holder;
        }
        holder = arena.reserve(NO_KEY, ROOM + room);
        arena.state(holder, EntryArena.REPLACED);
        bytes += arena.sizeBytes(holder);
        return holder;
    }

    private int roomOf(int holder) {
        return arena.valueLength(holder) - ROOM;
    }

    /** Returns a write whose value is copied only when it is read. */
    Change change(int id, Bytes key) {
        int holder = getInt(id, HOLDER);
        int length = getInt(id, LENGTH);
        return new Change(
                key, length == DELETION ? null : arena.chunk(holder), arena.valueStart(holder) + ROOM, length);
    }

    /** Returns a copy of the value; null for a deletion. */
    byte @Nullable [] value(int id) {
        int length = getInt(id, LENGTH);
        if (length == DELETION) {
            return null;
        }
        int holder = getInt(id, HOLDER);
        int start = arena.valueStart(holder) + ROOM;
        return Arrays.copyOfRange(arena.chunk(holder), start, start + length);
    }

    /** Sets the time of the record that has caused a write, and its place among all writes. */
    void setOrigin(int id, long timestamp, int serial) {
        KeyBytes.setLong(arena.chunk(id), arena.valueStart(id) + TIMESTAMP, timestamp);
        setInt(id, SERIAL, serial);
    }

    long timestamp(int id) {
        return KeyBytes.longAt(arena.chunk(id), arena.valueStart(id) + TIMESTAMP);
    }

    int serial(int id) {
        return getInt(id, SERIAL);
    }

    boolean isHidden(int id) {
        return arena.chunk(id)[arena.valueStart(id) + HIDDEN] != 0;
    }

    void setHidden(int id, boolean isHidden) {
        arena.chunk(id)[arena.valueStart(id) + HIDDEN] = (byte) (isHidden ? 1 : 0);
    }

    /** Returns the space of all keys and values, including what later writes have left unused. */
    long bytes() {
        return bytes;
    }

    private int getInt(int id, int field) {
        return KeyBytes.intAt(arena.chunk(id), arena.valueStart(id) + field);
    }

    private void setInt(int id, int field, int value) {
        KeyBytes.setInt(arena.chunk(id), arena.valueStart(id) + field, value);
    }

    /**
     * A serialized key and its new value.
     *
     * @param bytes the array that has the value; null for a deletion
     */
    record Change(Bytes key, byte @Nullable [] bytes, int start, int length) {
        Change(Bytes key, byte[] value) {
            this(key, value, 0, value.length);
        }

        /** Returns by how much this changes the number of entries, given the key's earlier value. */
        int addedEntries(byte @Nullable [] before) {
            return (bytes == null ? 0 : 1) - (before == null ? 0 : 1);
        }

        /** Returns the change that comes first in iteration order, or the newer one if the keys are equal. */
        static @Nullable Change nearer(@Nullable Change newer, @Nullable Change older, boolean forward) {
            if (newer == null || older == null) {
                return newer == null ? older : newer;
            }
            int order = newer.key().compareTo(older.key());
            return order == 0 || (order < 0) == forward ? newer : older;
        }

        /** Returns the same change, with an array of its own. */
        Change copy() {
            return new Change(key, value(), 0, length);
        }

        /** Returns a copy of the value; null for a deletion. */
        byte @Nullable [] value() {
            return bytes == null ? null : Arrays.copyOfRange(bytes, start, start + length);
        }
    }
}
