package io.streamwright.change.correct;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.primitives.Longs;
import io.streamwright.change.correct.CorrectionFeed.Part;
import io.streamwright.control.Correction;
import io.streamwright.loop.Causes;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.api.Record;
import io.streamwright.state.SessionStore;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.state.WindowStore;
import io.streamwright.store.RowEdits;
import io.streamwright.task.graph.NodeCalls;
import io.streamwright.task.graph.NodeContext;
import io.streamwright.task.graph.TaskContext;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.StoredRow;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TableRows;
import io.streamwright.topology.TableStore;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Sends the present rows of keys to one output. No update may be cached.
 *
 * <p><b>Rule: a key gets no tombstone if its former row shows that the output has never got it</b>, since another producer may use the key.
 * That takes a filter without a store, which rejects the former row of the only store before it. In all other cases, a key that a store
 * has had counts as the table's.
 *
 * <p>Confined to the task's thread.
 */
final class RowSender implements AutoCloseable {
    private final Part part;
    private final TaskContext task;
    private final NodeCalls nodes;
    private final NodeContext context;
    private final TableOperator stream;
    private final TableRows.Reader rows;
    private final Set<String> stores;

    /** The store that had the keys, or else all that can have taken its place. */
    private final List<String> keyStores;

    /** Whether the output's rows are those of the store that had the keys. A function in between may have been another one. */
    private final boolean isOnlyStore;

    private boolean hasFailed;

    RowSender(Part part, TaskContext task, NodeCalls nodes) {
        String former = part.correction().store();
        this.part = part;
        this.task = task;
        this.nodes = nodes;
        this.context = nodes.openContext();
        this.stream = Iterables.getOnlyElement(part.path().streams());
        this.rows = stream.rows().orElseThrow().open(context);
        this.stores = part.path().stores();
        this.keyStores = stores.contains(former) ? List.of(former) : List.copyOf(stores);
        this.isOnlyStore = stores.equals(Set.of(former))
                && part.path().buffers().isEmpty()
                && !part.path().hasComputedRows();
    }

    /** Handles a key as one unit of work. */
    void correct(StaleKey stale) {
        long timestamp = Longs.max(0, stale.timestamp(), presentMs(task));
        boolean isDone = nodes.runUnit(
                stream.node(),
                List.of(part.output(), Bytes.wrap(stale.key())),
                new HeldResult(stale.key(), stale.key(), null, timestamp, stale.headers(), Optional.empty()),
                () -> keyOf(stale)
                        .filter(key -> !isAsBefore(key, stale))
                        .ifPresent(key -> send(key, stale, timestamp)));
        if (!isDone) {
            leaveOut("an exception handler has skipped some");
        }
    }

    /**
     * Returns a timestamp for a row that is sent again. A consumer that goes by timestamps must not take it for an old record. But one stray record can
     * have moved stream time into a future that brokers reject.
     */
    static long presentMs(TaskContext task) {
        return Math.min(task.time().streamTime(), task.clock().nowMs());
    }

    /** The bytes may be of another serde. Only a key that gives the same bytes again certainly belongs to this task. */
    private Optional<Object> keyOf(StaleKey stale) {
        String difference = "it reads them as other keys";
        try {
            Optional<Object> key =
                    RowEdits.exactKeyOf(Lists.transform(keyStores, task.stores()::store), stale.key(), stale.headers());
            if (key.isPresent()) {
                return key;
            }
        } catch (RuntimeException unreadable) {
            nodes.classify(stream.node(), unreadable); // an outage of a schema registry says nothing about the key
            difference = Causes.message(unreadable);
        }
        leaveOut("the serde of store " + String.join(" or ", keyStores) + " does not suit some former keys of store "
                + part.correction().store() + " (" + difference + ")");
        return Optional.empty();
    }

    /** The output then has the right row: either the former one, or an update since. */
    private boolean isAsBefore(Object key, StaleKey stale) {
        return isOnlyStore
                && stale.formerHash()
                        .equals(OptionalLong.of(
                                StaleKey.hashOf(rowIn(keyStores.getFirst(), key).serializedValue())));
    }

    private void send(Object key, StaleKey stale, long timestamp) {
        if (stores.stream().anyMatch(store -> mayHaveExpired(store, key))) {
            leaveOut("some windows of " + stores
                    + " have closed and left their store, so it has only their repeated results");
            return;
        }
        ValueAndTimestamp<Object> row = rows.find(key);
        if (row == null) {
            if (!wasOmitted(key, stale)) {
                nodes.delete(part.path().sink(), new Record<@Nullable Object, @Nullable Object>(key, null, timestamp));
            }
        } else if (part.correction().kind() != Correction.Kind.REPLACED
                || !stores.stream().allMatch(store -> rowIn(store, key).exists())) {
            nodes.deliver(
                    part.path().sink(),
                    new Record<@Nullable Object, @Nullable Object>(
                            key, row.value(), Math.max(timestamp, row.timestamp())));
        }
    }

    /** Returns whether the former row of a key shows that the operators have kept it from the output. */
    private boolean wasOmitted(Object key, StaleKey stale) {
        if (!part.path().mayOmitKeys()
                || stores.size() > 1
                || !part.path().buffers().isEmpty()
                || !stale.hasFormerRow()) {
            return false;
        }
        String name = keyStores.getFirst();
        StateStore store = task.stores().store(name);
        if (store instanceof VersionedKeyValueStore<?, ?>) {
            return false; // its last changelog record need not be its latest version
        }
        try {
            Object value = stale.value() == null
                    ? null
                    : RowEdits.valueIn(store, stale.value(), stale.timestamp(), stale.headers());
            return rows.findGiven(key, name, ValueAndTimestamp.make(value, stale.timestamp())) == null;
        } catch (RuntimeException failure) { // the row may be the reason for the restore or rebuild
            nodes.classify(stream.node(), failure);
            leaveOut("a former row of store " + part.correction().store() + " cannot be processed ("
                    + Causes.message(failure) + ")");
            return true;
        }
    }

    /** An output keeps the windows that a store has dropped for their age. */
    private boolean mayHaveExpired(String store, Object key) {
        StateStore windows = task.stores().store(store);
        return (windows instanceof WindowStore<?, ?> || windows instanceof SessionStore<?, ?>)
                && !rowIn(store, key).exists()
                && !rows.isOpenWindow(key);
    }

    @SuppressWarnings("unchecked") // all stores of the path have the keys of its table
    private StoredRow<Object, Object> rowIn(String store, Object key) {
        return ((TableStore<Object, Object>) task.stores().store(store)).row(key);
    }

    /** Returns whether it has left a key uncorrected. */
    boolean hasFailed() {
        return hasFailed;
    }

    private void leaveOut(String cause) {
        if (!hasFailed) {
            hasFailed = true;
            CorrectionFeed.leftOut(part.output(), cause);
        }
    }

    @Override
    public void close() {
        nodes.closeContext(context, rows::close);
    }
}
