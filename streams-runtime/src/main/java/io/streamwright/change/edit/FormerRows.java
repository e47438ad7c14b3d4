package io.streamwright.change.edit;

import com.google.common.collect.Iterables;
import io.streamwright.KeyValue;
import io.streamwright.log.LogRecord;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.store.RowEdits;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.graph.TableWrites;
import io.streamwright.task.graph.TaskContext;
import io.streamwright.task.graph.WorkSource;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.rollback.TransactionalState;
import io.streamwright.topology.TableStore;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Gives a table that is loaded from its source topic the {@linkplain RowEdits#encodeFormer former rows} of a restore.
 *
 * <p><b>Invariant:</b> the table has each such row until the task has read the record that replaces it. The table has no changelog,
 * so any load may lose the row again. Its entry therefore stays until then, and is checked after each rewind.
 *
 * <p>Confined to the task's thread.
 */
final class FormerRows implements WorkSource.Exclusive, TransactionalState {

    private final String store;
    private final String node;
    private final InputQueue source;
    private final TaskContext task;
    private final TableWrites tables;
    private final EditStores edits;
    private final Queue<KeyValue<Bytes, byte[]>> batch = new ArrayDeque<>();

    private Phase phase = Phase.FINISHED;
    private @Nullable Bytes nextKey;

    /** The highest offset that an entry waits for. */
    private long lastOffset;

    FormerRows(String store, String node, InputQueue source, TaskAccess access) {
        this.store = store;
        this.node = node;
        this.source = source;
        this.task = access.context();
        this.tables = access.tables();
        this.edits = new EditStores(access);
    }

    @Override
    public void rewound() {
        lastOffset = -1;
        enter(Phase.SUPPLYING);
    }

    private void enter(Phase next) {
        phase = next;
        nextKey = null;
        batch.clear();
    }

    /** Passes over the rows that are in place, so that a rewind causes no transaction. */
    @Override
    public boolean holdsInput() {
        while (phase == Phase.SUPPLYING) {
            if (!hasNext()) {
                enter(Phase.REMOVING);
                break;
            }
            long untilOffset = untilOffsetOf(batch.element());
            if (untilOffset == RowEdits.DELETED) {
                return true;
            }
            lastOffset = Math.max(lastOffset, untilOffset);
            if (source.consumedOffset() <= untilOffset && !hasRow(batch.element())) {
                return true;
            }
            batch.remove();
        }
        return false;
    }

    private boolean hasNext() {
        if (batch.isEmpty()) {
            try (KeyValueIterator<Bytes, byte[]> rest = edits.of(store).range(nextKey, null)) {
                batch.addAll(EditStores.nextBatch(rest));
            }
            if (!batch.isEmpty()) {
                byte[] last = Iterables.getLast(batch).key.get();
                nextKey = Bytes.wrap(Arrays.copyOf(last, last.length + 1));
            }
        }
        return !batch.isEmpty();
    }

    /** An edit counts as passed: {@link ForwardedEdits} applies it before any entry is removed. */
    private static long untilOffsetOf(KeyValue<Bytes, byte[]> entry) {
        return RowEdits.formerUntil(entry.value).orElse(-1);
    }

    private boolean hasRow(KeyValue<Bytes, byte[]> entry) {
        LogRecord row = RowEdits.decode(entry.key.get(), entry.value);
        try {
            return RowEdits.updateOf(task.stores().store(store), new LogRecord(-1, 0, row.key(), null, row.headers()))
                    .isPresent();
        } catch (RuntimeException unreadableKey) {
            return false; // it fails again in a unit, where the handler decides
        }
    }

    @Override
    public Unit runNext() {
        KeyValue<Bytes, byte[]> entry = batch.remove();
        LogRecord row = RowEdits.decode(entry.key.get(), entry.value);
        boolean isDeleted = untilOffsetOf(entry) == RowEdits.DELETED;
        task.cursor().enterWithoutRecord(Math.max(0, row.timestamp()));
        if (isDeleted) {
            edits.of(store).delete(entry.key);
        }
        edits.runUnit(node, store, entry.key, row, () -> supply(row, isDeleted));
        if (!holdsInput()) {
            task.requestCommit();
        }
        return Unit.STEP;
    }

    @SuppressWarnings("unchecked") // the key and value come from the store's own serdes
    private void supply(LogRecord saved, boolean isDeleted) {
        RowEdits.updateOf(task.stores().store(store), saved).ifPresent(row -> {
            ((TableStore<Object, Object>) task.store(store)).write(row.key(), row.value(), row.timestamp(), null);
            if (isDeleted) {
                tables.update(store, row.key(), null, row.timestamp());
            }
        });
    }

    /** Returns the work that removes the entries once the task has passed them all. */
    WorkSource removal() {
        return new WorkSource() {
            @Override
            public Precedence precedence() {
                return Precedence.BEFORE_RECORDS;
            }

            @Override
            public boolean isDue(long nowMs) {
                if (phase != Phase.REMOVING || source.consumedOffset() <= lastOffset) {
                    return false;
                }
                if (!hasNext()) {
                    enter(Phase.FINISHED);
                }
                return phase == Phase.REMOVING;
            }

            @Override
            public boolean holdsInput() {
                return false;
            }

            @Override
            public Unit runNext() {
                task.cursor().enterWithoutRecord(task.clock().nowMs());
                edits.of(store).delete(batch.remove().key);
                return Unit.STEP;
            }
        };
    }

    private enum Phase {
        SUPPLYING,
        REMOVING,
        FINISHED
    }
}
