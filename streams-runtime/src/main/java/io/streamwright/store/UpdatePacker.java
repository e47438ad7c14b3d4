package io.streamwright.store;

import static java.util.Objects.requireNonNull;

import io.streamwright.kstream.SessionWindow;
import io.streamwright.kstream.TimeWindow;
import io.streamwright.kstream.Window;
import io.streamwright.log.LogRecord;
import io.streamwright.store.committed.KeyBytes;
import io.streamwright.store.committed.ValueLayout;
import io.streamwright.store.memory.EntryArena;
import io.streamwright.topology.HeldUpdate;
import io.streamwright.topology.SerializedOrigin;
import io.streamwright.topology.SourceRecord;
import io.streamwright.topology.StoredRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the updates of one table in the pooled chunks of an arena, each as an entry under its row's id. The rows and the headers vary in
 * length, and so are writes without a key.
 *
 * <p>An update stays an object if a part of it has no packed form, such as a live aggregate or a row of a versioned store.
 *
 * <p>Not thread-safe.
 */
final class UpdatePacker<K, V> {
    // The fields of an entry's value.
    private static final int TIMESTAMP = 0;
    private static final int OFFSET = 8;
    private static final int WINDOW_START = 16;
    private static final int WINDOW_END = 24;
    private static final int BEFORE = 32;
    private static final int AFTER = 36;
    private static final int HEADERS = 40;
    private static final int SOURCE = 44;
    private static final int WINDOW_CLASS = 48;

    /** The length of the key within the id, for the row of a window or session store. */
    private static final int KEY_LENGTH = 52;

    private static final int OBJECT = 56;
    private static final int SERIAL = 60;
    private static final int FIELD_BYTES = 64;

    private static final int ABSENT = -1;
    static final List<Class<? extends Window>> WINDOWS = List.of(TimeWindow.class, SessionWindow.class);
    private static final byte[] EMPTY = {};

    private final List<TopicPartition> sources = new ArrayList<>();
    private final List<HeldUpdate<K, V>> objects = new ArrayList<>();

    EntryArena arena;
    private PackedWrites writes;
    private long idBytes;
    private long objectBytes;

    /** Those of all packed rows. */
    private @Nullable StoreSerdes<?, V> serdes;

    UpdatePacker(long expectedBytes) {
        writes = new PackedWrites(expectedBytes);
        arena = writes.arena;
    }

    /** Returns the size of the ids, rows and headers on the heap. */
    long bytes() {
        return packedBytes() + objectBytes;
    }

    /** Returns the part of {@link #bytes} that is in the arena. */
    long packedBytes() {
        return idBytes + writes.bytes();
    }

    /** Adds an entry, which {@link #set} must fill, and returns its address. */
    int add(byte[] id) {
        int entry = arena.reserve(id, FIELD_BYTES);
        idBytes += id.length;
        setInt(entry, BEFORE, EntryArena.NONE);
        setInt(entry, AFTER, EntryArena.NONE);
        setInt(entry, HEADERS, EntryArena.NONE);
        setInt(entry, OBJECT, ABSENT);
        return entry;
    }

    /**
     * Replaces an entry's update.
     *
     * @param keepsBefore whether the old row stays that of the entry
     */
    void set(int entry, HeldUpdate<K, V> update, boolean keepsBefore) {
        int object = getInt(entry, OBJECT);
        if (object == ABSENT && canPack(update, keepsBefore)) {
            pack(entry, update, keepsBefore);
            return;
        }
        HeldUpdate<K, V> merged = keepsBefore ? update.withRows(get(entry).before(), update.after()) : update;
        if (object == ABSENT) {
            setInt(entry, OBJECT, objects.size());
            objects.add(merged);
        } else {
            objectBytes -= sizeOf(objects.set(object, merged));
        }
        objectBytes += sizeOf(merged);
    }

    /** Returns the size of the rows and of the input record that an update retains as an object. */
    static long sizeOf(HeldUpdate<?, ?> update) {
        byte[] input = update.origin() instanceof SerializedOrigin origin
                ? origin.input().value()
                : null;
        return (long) update.before().sizeBytes() + update.after().sizeBytes() + (input == null ? 0 : input.length);
    }

    private boolean canPack(HeldUpdate<K, V> update, boolean keepsBefore) {
        Window window = update.window();
        return (window == null || WINDOWS.contains(window.getClass()))
                && (update.origin() == null || update.origin() instanceof SourceRecord)
                && canPack(update.after(), window)
                && !isDeletionWithHeaders(update.after())
                && (keepsBefore || canPack(update.before(), window));
    }

    @SuppressWarnings("ReferenceEquality") // a store has one instance
    private boolean canPack(StoredRow<K, V> stored, @Nullable Window window) {
        Row<?, V> row = plainRowOf(stored);
        if (row == null
                || (stored instanceof Row.InWindow<?, ?> in && !in.window().equals(window))) {
            return false;
        }
        if (serdes == null) {
            serdes = row.serdes();
        }
        return row.serdes() == serdes;
    }

    /** Only the key's deserializer gets those headers. So an old row that did not exist, whose key is never read, can lose them. */
    private boolean isDeletionWithHeaders(StoredRow<K, V> row) {
        return !row.exists() && requireNonNull(plainRowOf(row)).headersOfDeletion().length > 0;
    }

    @SuppressWarnings("unchecked") // both kinds of row have the table's values
    private @Nullable Row<?, V> plainRowOf(StoredRow<K, V> stored) {
        if (stored instanceof Row.InWindow<?, ?> in) {
            return (Row<?, V>) in.row();
        }
        return stored instanceof Row<K, V> row ? row : null;
    }

    private void pack(int entry, HeldUpdate<K, V> update, boolean keepsBefore) {
        Row<?, V> after = requireNonNull(plainRowOf(update.after()));
        Headers headers = update.headers();
        if (!keepsBefore) {
            setBytes(entry, BEFORE, requireNonNull(plainRowOf(update.before())).stored());
        }
        setBytes(entry, AFTER, after.stored());
        setBytes(entry, HEADERS, headers == null ? null : ValueLayout.HEADERS.encode(EMPTY, 0, headers.toArray()));
        setLong(entry, TIMESTAMP, update.timestamp());
        setInt(entry, KEY_LENGTH, update.after() instanceof Row.InWindow ? after.id().length : ABSENT);

        Window window = update.window();
        setInt(entry, WINDOW_CLASS, window == null ? ABSENT : WINDOWS.indexOf(window.getClass()));
        if (window != null) {
            setLong(entry, WINDOW_START, window.start());
            setLong(entry, WINDOW_END, window.end());
        }
        if (update.origin() instanceof SourceRecord origin) {
            setInt(entry, SOURCE, numberOf(origin.source()));
            setLong(entry, OFFSET, origin.offset());
        } else {
            setInt(entry, SOURCE, ABSENT);
        }
    }

    private int numberOf(TopicPartition source) {
        int number = sources.indexOf(source);
        if (number < 0) {
            number = sources.size();
            sources.add(source);
        }
        return number;
    }

    /** Returns an entry's update, which shares no bytes with the arena. */
    HeldUpdate<K, V> get(int entry) {
        int object = getInt(entry, OBJECT);
        if (object != ABSENT) {
            return objects.get(object);
        }
        byte[] id = arena.key(entry);
        byte[] headers = getBytes(entry, HEADERS);
        int windowClass = getInt(entry, WINDOW_CLASS);
        Window window = windowClass == ABSENT
                ? null
                : window(windowClass, getLong(entry, WINDOW_START), getLong(entry, WINDOW_END));
        int source = getInt(entry, SOURCE);
        int keyLength = getInt(entry, KEY_LENGTH);
        Bytes key = Bytes.wrap(keyLength == ABSENT ? id : Arrays.copyOf(id, keyLength));
        Window ofRows = keyLength == ABSENT ? null : window;
        return new HeldUpdate<>(
                row(key, getBytes(entry, BEFORE), ofRows, id),
                row(key, getBytes(entry, AFTER), ofRows, id),
                window,
                getLong(entry, TIMESTAMP),
                headers == null ? null : new RecordHeaders(ValueLayout.HEADERS.headers(headers, LogRecord.NO_HEADERS)),
                source == ABSENT ? null : new SourceRecord(sources.get(source), getLong(entry, OFFSET)));
    }

    /** Returns a window, given the index of its class in {@link #WINDOWS}. */
    static Window window(int windowClass, long startMs, long endMs) {
        return WINDOWS.get(windowClass) == TimeWindow.class
                ? new TimeWindow(startMs, endMs)
                : new SessionWindow(startMs, endMs);
    }

    @SuppressWarnings("unchecked") // it is the kind of row that was packed
    private StoredRow<K, V> row(Bytes key, byte @Nullable [] stored, @Nullable Window window, byte[] id) {
        Row<?, V> row = new Row<>(requireNonNull(serdes), key, stored, LogRecord.NO_HEADERS);
        return (StoredRow<K, V>) (window == null ? row : new Row.InWindow<>(row, window, id));
    }

    /** Returns the number that the owner has noted for an entry. */
    int serial(int entry) {
        return getInt(entry, SERIAL);
    }

    void setSerial(int entry, int serial) {
        setInt(entry, SERIAL, serial);
    }

    private void setBytes(int entry, int field, byte @Nullable [] bytes) {
        int write = getInt(entry, field);
        if (write != EntryArena.NONE) {
            writes.setValue(write, bytes);
        } else if (bytes != null) {
            write = writes.add(EMPTY, bytes);
            arena.state(write, EntryArena.REPLACED); // so that a visit of the arena finds only the updates
            setInt(entry, field, write);
        }
    }

    private byte @Nullable [] getBytes(int entry, int field) {
        int write = getInt(entry, field);
        return write == EntryArena.NONE ? null : writes.value(write);
    }

    private int getInt(int entry, int field) {
        return KeyBytes.intAt(arena.chunk(entry), arena.valueStart(entry) + field);
    }

    private void setInt(int entry, int field, int value) {
        KeyBytes.setInt(arena.chunk(entry), arena.valueStart(entry) + field, value);
    }

    private long getLong(int entry, int field) {
        return KeyBytes.longAt(arena.chunk(entry), arena.valueStart(entry) + field);
    }

    private void setLong(int entry, int field, long value) {
        KeyBytes.setLong(arena.chunk(entry), arena.valueStart(entry) + field, value);
    }
}
