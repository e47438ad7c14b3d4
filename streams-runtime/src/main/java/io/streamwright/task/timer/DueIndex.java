package io.streamwright.task.timer;

import com.google.common.collect.Streams;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import io.streamwright.store.buffer.FirstKeys;
import io.streamwright.topology.OperatorWork;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The timers of one type, ordered by due time.
 *
 * <p>A timer's row has the key: prefix (1), due time (8), id. Its value is the payload. The row whose key is the prefix alone
 * has a lower bound for the keys, so that reading starts behind the tombstones of timers that have fired.
 *
 * <p>Confined to the task's thread.
 */
final class DueIndex {
    private static final int MAX_CACHED = 2_048;

    /** The number of removed timers from which the stored lower bound is worth raising. */
    private static final int REMOVALS_PER_BOUND = 1_000;

    private final KeyValueStore<Bytes, byte[]> store;
    private final byte prefix;
    private final Bytes boundKey;
    private final FirstKeys earliest;

    private Bytes bound;
    private Bytes lastRemoved;
    private int removals;

    DueIndex(KeyValueStore<Bytes, byte[]> store, byte prefix) {
        this.store = store;
        this.prefix = prefix;
        this.boundKey = Bytes.wrap(new byte[] {prefix});
        byte[] stored = store.get(boundKey);
        this.bound = stored == null ? key(0, new byte[0]) : Bytes.wrap(stored);
        this.earliest = new FirstKeys(bound, MAX_CACHED, this::scan);
        this.lastRemoved = bound;
    }

    Bytes key(long dueMs, byte[] id) {
        return key(prefix, dueMs, id);
    }

    static Bytes key(byte prefix, long dueMs, byte[] id) {
        return Bytes.wrap(ByteBuffer.allocate(1 + Long.BYTES + id.length)
                .put(prefix)
                .putLong(dueMs)
                .put(id)
                .array());
    }

    static long dueMs(Bytes key) {
        return ByteBuffer.wrap(key.get()).getLong(1);
    }

    static byte[] id(Bytes key) {
        return Arrays.copyOfRange(key.get(), 1 + Long.BYTES, key.get().length);
    }

    void add(Bytes key, byte[] payload) {
        store.put(key, payload);
        if (key.compareTo(bound) < 0) {
            setBound(key);
        }
        earliest.added(key);
    }

    void remove(Bytes key) {
        store.put(key, null);
        earliest.removed(key);
        lastRemoved = key;
        removals++;
    }

    /** Returns the key of the timer that is due first; null if there is none. */
    @Nullable
    Bytes first() {
        return earliest.first();
    }

    private List<Bytes> scan(Bytes from, int limit) {
        // Due times are not negative, so their first byte is below 0x80.
        try (KeyValueIterator<Bytes, byte[]> rows = store.range(from, Bytes.wrap(new byte[] {prefix, (byte) 0x80}))) {
            return Streams.stream(rows).limit(limit).map(row -> row.key).toList();
        }
    }

    /** Returns when the first timer is due; {@link OperatorWork#NEVER} if there is none. */
    long firstDueMs() {
        Bytes first = first();
        return first == null ? OperatorWork.NEVER : dueMs(first);
    }

    void beforeCommit() {
        if (removals >= REMOVALS_PER_BOUND) {
            removals = 0;
            Bytes first = first();
            setBound(first == null ? lastRemoved : first);
        }
    }

    private void setBound(Bytes key) {
        bound = key;
        store.put(boundKey, key.get());
    }
}
