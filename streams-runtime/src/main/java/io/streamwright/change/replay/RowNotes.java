package io.streamwright.change.replay;

import com.google.common.hash.HashCode;
import io.streamwright.change.fill.StoreAccess;
import io.streamwright.processor.StateStore;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.store.NoteStores;
import io.streamwright.store.RowEdits;
import io.streamwright.task.TaskAccess;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What one node has last made of each row of a table, in the {@linkplain NoteStores.Kind#CONTRIBUTIONS store} beside that table.
 * {@link TaskContributions} deletes the stale notes, and has the missing ones learnt.
 *
 * <p>Confined to the task's thread.
 */
abstract sealed class RowNotes permits Contributions, ReceivedRows {
    final NotedTable table;
    final TaskAccess task;
    private final Logger log = LoggerFactory.getLogger(getClass());
    private final Predicate<HashCode> areValid;
    private final String storeName;

    private long insertions;
    private boolean hasLogged;

    RowNotes(NotedTable table, TaskAccess task, Predicate<HashCode> areValid) {
        this.table = table;
        this.task = task;
        this.areValid = areValid;
        this.storeName = NoteStores.Kind.CONTRIBUTIONS.storeOf(table.owner());
    }

    /** Returns the hashes in the keys of its notes, as they are now: one for each store that the node feeds. */
    abstract List<HashCode> hashes();

    /** Stores what the present functions give for a row, where that is unknown. No update may be cached. */
    abstract void learn(
            Object key, Supplier<@Nullable ValueAndTimestamp<Object>> rows, @Nullable UnsentUpdates skipped);

    /** Completes a log message that begins with "task 0_1 does not know". */
    abstract String whatIsUnknown();

    final byte[] idOf(Object key) {
        return NoteStores.idIn(task.context().stores().store(table.owner()), key);
    }

    final byte @Nullable [] read(byte[] id, HashCode hash) {
        return areValid.test(hash) ? store().get(keyOf(id, hash)) : null;
    }

    /** Replaces a note that was {@linkplain #read read}. Returns false if it is the same, or the stale ones are still being deleted. */
    final boolean write(byte[] id, HashCode hash, byte @Nullable [] before, byte @Nullable [] note) {
        if (Arrays.equals(before, note) || !areValid.test(hash)) {
            return false;
        }
        insertions += before == null ? 1 : 0;
        store().put(keyOf(id, hash), note);
        return true;
    }

    private static Bytes keyOf(byte[] id, HashCode hash) {
        return Bytes.wrap(NoteStores.keyOf(id, hash.asBytes(), false));
    }

    /** An outage still fails the transaction. Any other failure only leaves a note unknown. */
    public final <T> Optional<T> unlessFailing(Supplier<Optional<T>> userCode) {
        try {
            return userCode.get();
        } catch (RuntimeException failure) {
            task.nodes().classify(table.reader(), failure);
            logOnce(failure);
            return Optional.empty();
        }
    }

    final void logOnce(Throwable failure) {
        if (!hasLogged) {
            hasLogged = true;
            log.info(
                    "task {} does not know {}: {}",
                    task.context().environment().taskId(),
                    whatIsUnknown(),
                    failure.getClass().getName());
        }
    }

    /** Returns how many notes it has stored for rows that had none. */
    final long insertions() {
        return insertions;
    }

    /** Returns whether the row of a stored note can still get an update. It may forward the cached updates to find out. */
    final boolean isNeeded(Bytes stored) {
        if (!table.losesRowsSilently()) {
            return true;
        }
        StateStore owner = task.context().stores().store(table.owner());
        Object key = unlessFailing(() -> Optional.of(RowEdits.rowKeyIn(owner, NoteStores.ownersKeyIn(stored.get()))))
                .orElse(null);
        if (key == null || exists(key)) {
            return true;
        }
        task.flushCaches();
        return exists(key);
    }

    final boolean exists(Object key) {
        return new StoreAccess(task.context()).anyLists(table.rows().keyStores(), key);
    }

    @SuppressWarnings("unchecked") // as NoteStores defines it
    final KeyValueStore<Bytes, byte[]> store() {
        return (KeyValueStore<Bytes, byte[]>) task.context().stores().store(storeName);
    }
}
