package io.streamwright.change.fill;

import io.streamwright.bytes.HeapShare;
import io.streamwright.store.ListedKeys;
import io.streamwright.store.ListedKeys.Listed;
import io.streamwright.task.input.OffsetValues;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A scan of a store's keys that continues after a crash. It keeps no iterator open.
 *
 * <p>Offset metadata is small, so it saves only the start of the last position, and how many of the keys taken begin like that.
 *
 * <p>Confined to the task's thread.
 */
public final class KeyScan {
    private static final int BATCH_KEYS = 512;
    private static final int SUPPLIED_BATCH_KEYS = 16_384;
    private static final int SAVED_BYTES = 64;
    private static final String LENGTH = "key-bytes";
    private static final String PART = "key/";
    private static final String ALIKE = "alike";
    private static final String TAKEN = "keys";

    private final ListedKeys<Object> store;
    private final String prefix;
    private final int batchKeys;
    private final long batchBytes;
    private final Queue<Listed<Object>> batch = new ArrayDeque<>();

    /** Null before the first key. */
    private @Nullable Bytes last;

    private long alike;
    private long taken;

    /** Takes the prefix of its names in the offset metadata. */
    public KeyScan(ListedKeys<Object> store, String prefix) {
        this.prefix = prefix;
        this.store = store;
        this.batchKeys = store.isBuiltIn() ? BATCH_KEYS : SUPPLIED_BATCH_KEYS;
        this.batchBytes = (store.isBuiltIn() ? HeapShare.ROW_BATCH : HeapShare.SUPPLIED_ROW_BATCH).bytes();
    }

    /** Takes the next key; null at the end. */
    public @Nullable Listed<Object> next() {
        Listed<Object> next = peek();
        if (next != null) {
            batch.remove();
            alike = last != null && startAlike(last, next.position()) ? alike + 1 : 1;
            last = next.position();
            taken++;
        }
        return next;
    }

    private @Nullable Listed<Object> peek() {
        if (batch.isEmpty()) {
            byte[] from = last == null ? new byte[0] : Arrays.copyOf(last.get(), last.get().length + 1);
            batch.addAll(store.keysFrom(Bytes.wrap(from), batchKeys, batchBytes));
        }
        return batch.peek();
    }

    private static boolean startAlike(Bytes one, Bytes other) {
        return Math.min(one.get().length, other.get().length) >= SAVED_BYTES
                && Arrays.equals(one.get(), 0, SAVED_BYTES, other.get(), 0, SAVED_BYTES);
    }

    /** Notes that the row of a key has changed, and returns whether the scan is past it. */
    boolean changed(Object key) {
        boolean isPast = last != null && store.positionOf(key).compareTo(last) <= 0;
        if (!isPast) {
            batch.clear();
        }
        return isPast;
    }

    long taken() {
        return taken;
    }

    public void save(OffsetValues saved) {
        if (last != null) {
            int length = Math.min(SAVED_BYTES, last.get().length);
            ByteBuffer start = ByteBuffer.wrap(Arrays.copyOf(last.get(), SAVED_BYTES));
            while (start.position() < length) {
                saved.put(prefix + PART + start.position(), start.getLong());
            }
            saved.put(prefix + LENGTH, length);
            saved.put(prefix + ALIKE, alike);
            saved.put(prefix + TAKEN, taken);
        }
    }

    /**
     * Continues behind the keys that were taken.
     *
     * @param repeats whether to take those again that begin like the last, because some were deleted and cannot be counted
     */
    public void restore(OffsetValues saved, boolean repeats) {
        int length = (int) saved.get(prefix + LENGTH);
        if (length == OffsetValues.NONE) {
            return;
        }
        ByteBuffer bytes = ByteBuffer.allocate(SAVED_BYTES);
        while (bytes.position() < length) {
            bytes.putLong(saved.get(prefix + PART + bytes.position()));
        }
        Bytes start = Bytes.wrap(Arrays.copyOf(bytes.array(), length));
        last = start;
        if (length == SAVED_BYTES && !repeats) {
            batch.addAll(store.keysFrom(start, batchKeys, batchBytes));
            long passed = saved.get(prefix + ALIKE);
            for (var key = peek(); alike < passed && key != null && startAlike(start, key.position()); key = peek()) {
                next();
            }
            batch.clear(); // the store may yet get the former rows of a restore
        }
        taken = saved.get(prefix + TAKEN);
    }
}
