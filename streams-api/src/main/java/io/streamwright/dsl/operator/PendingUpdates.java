package io.streamwright.dsl.operator;

import com.google.common.collect.Maps;
import io.streamwright.errors.StreamsException;
import io.streamwright.kstream.Window;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.RecordMetadata;
import io.streamwright.topology.CacheAccounting;
import io.streamwright.topology.StoredRow;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * A table's record cache: holds its updates until the commit, and merges those of a serialized key into one change from
 * the last forwarded value to the newest.
 *
 * <p>Updates are kept serialized, because user code may change or reuse its objects meanwhile. They are forwarded in
 * the order of their last writes. Nothing is forwarded for a row that neither existed before nor exists now.
 *
 * <p>Confined to the task's thread.
 *
 * @param <K> the keys
 * @param <V> the values
 */
final class PendingUpdates<K, V> {
    private final ProcessorContext<K, Change<V>> context;
    private final boolean sendsOldValues;
    private final CacheAccounting accounting;

    /**
     * During {@link #emit}, also holds the updates already forwarded. Replacing the map afterwards is cheaper than removing
     * each of them, which misses the CPU cache.
     */
    private Map<Object, Pending<K, V>> byKey = new HashMap<>();

    /**
     * The head of the linked list of cached updates, which is ordered by last write; null if there are none. An
     * access-ordered map would not do, because lookups would reorder it too.
     */
    private @Nullable Pending<K, V> oldest;

    private @Nullable Pending<K, V> newest;

    PendingUpdates(ProcessorContext<K, Change<V>> context, boolean sendsOldValues) {
        this.context = context;
        this.accounting = context instanceof CacheAccounting counting ? counting : () -> {};
        this.sendsOldValues = sendsOldValues;
    }

    /**
     * Caches an update until the commit, merging it with any cached update of the same key.
     *
     * @param cause the record that caused the update, whose headers are forwarded with it
     * @param update must include the replaced row ({@code before})
     */
    void add(Record<K, ?> cause, RowUpdate<K, V> update) {
        Object id = update.after().id();
        Pending<K, V> pending = byKey.get(id);
        if (pending == null || pending.forwarded) {
            pending = new Pending<>(Objects.requireNonNull(update.before()));
            byKey.put(id, pending);
            accounting.countCachedUpdate();
        } else {
            unlink(pending);
        }
        pending.after = update.after();
        pending.window = cause.key() instanceof Windowed<?> windowed ? windowed.window() : null;
        // A deletion has no row to take its time from.
        pending.timestamp = update.after().exists() ? update.timestamp() : cause.timestamp();
        pending.headers = copy(cause.headers());
        pending.origin = context.recordMetadata().orElse(null);
        link(pending);
    }

    private static @Nullable Headers copy(Headers headers) {
        Header[] originals = headers.toArray();
        if (originals.length == 0) {
            return null;
        }
        Headers copy = new RecordHeaders();
        for (Header header : originals) {
            byte[] value = header.value();
            copy.add(header.key(), value == null ? null : value.clone());
        }
        return copy;
    }

    /** Returns the last forwarded state of a row, given its current state in the store. */
    StoredRow<K, V> lastForwarded(StoredRow<K, V> current) {
        Pending<K, V> pending = byKey.get(current.id());
        return pending == null || pending.forwarded ? current : pending.before;
    }

    /**
     * Forwards all cached updates downstream. Updates that are added during this call stay cached until the next one.
     *
     * @throws StreamsException if a row cannot be deserialized. The other rows are forwarded first, because a handler
     *     may let the transaction commit
     */
    void emit() {
        if (oldest == null) {
            return;
        }
        try {
            forwardOldest(byKey.size());
        } finally {
            if (oldest == null) {
                byKey = Maps.newHashMapWithExpectedSize(byKey.size());
            } else {
                byKey.values().removeIf(pending -> pending.forwarded);
            }
        }
    }

    private void forwardOldest(int count) {
        StreamsException unreadable = null;
        for (int due = count; due > 0; due--) {
            Pending<K, V> pending = Objects.requireNonNull(oldest);
            // Marked first: a join that receives the update must look up the new row.
            unlink(pending);
            pending.forwarded = true;
            if (!pending.after.exists() && !pending.before.exists()) {
                continue;
            }
            Record<K, Change<V>> update;
            try {
                Change<V> change = new Change<>(pending.after.value(), sendsOldValues ? pending.before.value() : null);
                update = new Record<>(pending.key(), change, pending.timestamp, pending.headers);
            } catch (StreamsException e) {
                if (unreadable == null) {
                    unreadable = e;
                } else {
                    unreadable.addSuppressed(e);
                }
                continue;
            }
            Origins.forward(context, update, Optional.ofNullable(pending.origin));
        }
        if (unreadable != null) {
            throw unreadable;
        }
    }

    private void link(Pending<K, V> pending) {
        pending.older = newest;
        if (newest == null) {
            oldest = pending;
        } else {
            newest.newer = pending;
        }
        newest = pending;
    }

    private void unlink(Pending<K, V> pending) {
        if (pending.older == null) {
            oldest = pending.newer;
        } else {
            pending.older.newer = pending.newer;
        }
        if (pending.newer == null) {
            newest = pending.older;
        } else {
            pending.newer.older = pending.older;
        }
        // A dead entry in the old generation would otherwise keep all younger ones alive.
        pending.newer = null;
    }

    private static final class Pending<K, V> {
        private final StoredRow<K, V> before;
        private StoredRow<K, V> after;
        /** The key's window, if it has one: a serialized key does not hold the window's end. */
        private @Nullable Window window;

        private long timestamp;
        private boolean forwarded;
        private @Nullable Headers headers;
        private @Nullable RecordMetadata origin;
        private @Nullable Pending<K, V> older;
        private @Nullable Pending<K, V> newer;

        Pending(StoredRow<K, V> before) {
            this.before = before;
            this.after = before;
        }

        @SuppressWarnings("unchecked") // only a Windowed key has a window
        K key() {
            K key = (after.exists() ? after : before).key();
            return window == null ? key : (K) new Windowed<>(((Windowed<?>) key).key(), window);
        }
    }
}
