package io.streamwright.task.graph;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.api.Record;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.store.TypedStore;
import io.streamwright.topology.RowChange;
import io.streamwright.topology.StoredRow;
import io.streamwright.topology.TableOutlet;
import io.streamwright.topology.TableStore;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the tables of a task forward the rows that others than their operators write.
 *
 * <p><b>No update starts in the middle of another, and no transaction commits a write without its update.</b> So a write
 * waits at least for the end of the current record or punctuation, and a commit flushes the caches until no
 * write is left.
 *
 * <p>A writer can receive its own update, and write again. That ends when it leaves the value as it is. After {@link #MAX_ROUNDS} the
 * update goes to all nodes but the writer.
 *
 * <p>Without a cache, a write in response to an update is not forwarded into any branch that leads to a processor that
 * has written in this way. The tables on that branch miss it too, and a warning names them.
 *
 * <p>Confined to the task's thread.
 */
public final class TableWrites {
    private static final Logger LOG = LoggerFactory.getLogger(TableWrites.class);
    private static final int MAX_ROUNDS = 100;

    // After the free rounds, writes that keep multiplying count as endless before they exhaust the heap.
    private static final int FREE_ROUNDS = 3;
    private static final int MAX_GROWTH = 64;

    private final TaskContext task;
    private final Collection<GraphNode> nodes;
    private final Map<String, Table> tables = new LinkedHashMap<>();
    private final Map<String, TypedStore<?, ?>> watched = new HashMap<>();

    /** The names of the nodes that have written in the current round. */
    private final Set<String> writers = new HashSet<>();

    private final Set<String> checkedStores = new HashSet<>();
    private final Set<Exclusion> checkedExclusions = new HashSet<>();

    /** The number of writes in the current round. */
    private long writes;

    private boolean hasQueued;
    private boolean hasWarned;

    /** Takes a view of the graph's nodes, parents first. */
    TableWrites(TaskContext task, Collection<GraphNode> nodes) {
        this.task = task;
        this.nodes = nodes;
    }

    /** Creates the processors, parents first. One of them may write to a store before its table is known. */
    void open() {
        close();
        ListMultimap<String, RowChange<?, ?>> early = ArrayListMultimap.create();
        for (GraphNode node : nodes) {
            if (node instanceof ProcessorStep step && step.time().isBuiltIn()) {

                for (String name : step.stores()) {
                    if (!task.stores().isCustom(name) && task.store(name) instanceof TypedStore<?, ?> store) {
                        watched.put(name, store);
                        store.watchWrites(change -> {
                            Table table = tables.get(name);
                            if (table == null) {
                                early.put(name, change);
                            } else {
                                table.writtenInInit(change);
                            }
                        });
                    }
                }
            }
        }
        for (GraphNode node : nodes) {
            node.init();
            if (node instanceof ProcessorStep step) {
                step.context().table().ifPresent(declared -> {
                    var table = new Table(step, declared);
                    tables.put(declared.store, table);
                    early.removeAll(declared.store).forEach(table::writtenInInit);
                });
            }
        }
        watched.forEach((name, store) -> {
            Table table = tables.get(name);
            store.watchWrites(table == null ? null : table::written);
        });
    }

    private static void addFrom(GraphNode node, Set<GraphNode> found) {
        if (found.add(node)) {
            for (GraphNode child : node.children()) {
                addFrom(child, found);
            }
        }
    }

    /**
     * Writes a row as an update that reaches all operators behind its table. Call it outside of any processor, before the transaction's
     * first record. Returns false if the store holds no table, so that the row was only written.
     *
     * @param key a {@code Windowed} for a window or session store
     * @param value null deletes the row
     */
    @SuppressWarnings("unchecked") // the graph is untyped
    public boolean update(String store, Object key, @Nullable Object value, long timestamp) {
        var rows = (TableStore<Object, Object>) task.store(store);
        Table table = tables.get(store);
        GraphNode caller = task.cursor().node();
        task.cursor().moveTo(table == null ? caller : table.node); // whose time limits the expiry of windows
        StoredRow<Object, Object> before = rows.row(key);
        StoredRow<Object, Object> after = rows.write(key, value, timestamp, before);
        if (table != null && after.validToMs() != VersionedKeyValueStore.PUT_RETURN_CODE_NOT_PUT) {
            table.take(new RowChange<>(key, before, after, timestamp), Set.of());
            forwardQueued();
        }
        task.cursor().moveTo(caller);
        return table != null;
    }

    /** Forwards the writes to tables without a cache, and returns whether there were any. No update may be on its way. */
    public boolean forwardQueued() {
        if (!hasQueued) {
            return false;
        }
        settle(false);
        return true;
    }

    /** Forwards all writes, through the caches too. Call it outside of any processor. */
    public void forwardAll() {
        settle(true);
    }

    /** Runs an emission in which every node flushes its cache, and then forwards the writes that this has caused. */
    void flush(Runnable emission) {
        forwardQueued();
        tables.values().forEach(table -> table.isWritten = false);
        emission.run();
        forwardAll();
    }

    private void settle(boolean flushesCaches) {
        Set<String> endless = new TreeSet<>();
        GraphNode caller = task.cursor().node();
        long maxWrites = 0;
        for (int round = 1; hasQueued || (flushesCaches && isAnyWritten()); round++) {
            if (round > MAX_ROUNDS || (round > FREE_ROUNDS && writes > maxWrites)) {
                endless.addAll(writers);
            }
            maxWrites = round > FREE_ROUNDS ? maxWrites : Math.max(maxWrites, MAX_GROWTH * writes);
            writes = 0;
            writers.clear();
            hasQueued = false;
            without(nodes, endless, flushesCaches ? () -> flushWritten(endless) : this::forwardUncached);
        }
        task.cursor().moveTo(caller);
        tables.values().forEach(table -> table.mayEcho = false);
        if (!endless.isEmpty() && !hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "task={} processors {} keep changing a table's store in response to their own writes,"
                            + " and do not receive the last update; write a row only if it needs to change",
                    task.environment().taskId(),
                    endless);
        }
    }

    private boolean isAnyWritten() {
        return tables.values().stream().anyMatch(table -> table.isWritten);
    }

    private void forwardUncached() {
        for (Table table : tables.values()) {
            if (!table.outlet.isCached() && table.startRound()) {
                task.cursor().moveTo(table.node);
                table.outlet.forwardQueued();
            }
        }
    }

    private void flushWritten(Set<String> endless) {
        Set<GraphNode> reached = new HashSet<>();
        for (Table table : tables.values()) {
            if (table.startRound()) {
                addFrom(table.node, reached);
            }
        }
        for (GraphNode node : nodes) {
            if (reached.contains(node) && (node.time().isBuiltIn() || !endless.contains(node.name()))) {
                node.emitPending();
            }
        }
    }

    /** Runs {@code work} while the named nodes are cut off from their parents. */
    static void without(Collection<GraphNode> nodes, Set<String> excluded, Runnable work) {
        if (excluded.isEmpty()) {
            work.run();
            return;
        }
        Map<GraphNode, List<GraphNode>> cut = new HashMap<>();
        for (GraphNode node : nodes) {
            for (GraphNode child : node.children()) {
                if (excluded.contains(child.name())) {
                    cut.put(node, Arrays.asList(node.children()));
                }
            }
        }
        cut.forEach((node, all) -> node.connect(
                all.stream().filter(child -> !excluded.contains(child.name())).toList()));
        try {
            work.run();
        } finally {
            cut.forEach(GraphNode::connect);
        }
    }

    /** Forgets the tables, whose processors are about to be closed. */
    void close() {
        watched.values().forEach(store -> store.watchWrites(null));
        watched.clear();
        tables.clear();
        hasQueued = false;
    }

    /** Names the topics and tables that a write does not reach. The writer itself decides what the nodes behind it get. */
    private void warnOfMissedWrite(Exclusion write) {
        if (!checkedExclusions.add(write)) {
            return;
        }
        Set<GraphNode> missing = new HashSet<>();
        missing.add(write.writer); // so that the search ends there
        nodes.stream().filter(node -> write.nodes.contains(node.name())).forEach(node -> addFrom(node, missing));
        missing.remove(write.writer);
        Set<String> topics = new TreeSet<>();
        Iterables.filter(missing, SinkStep.class).forEach(sink -> topics.add(sink.destination()));
        Set<String> stores =
                Maps.filterValues(tables, table -> missing.contains(table.node)).keySet();
        if (!topics.isEmpty() || !stores.isEmpty()) {
            LOG.warn(
                    "task={} a processor writes to store {}, which has no cache. Topics {} and stores {} miss those writes, since their branch leads back to a writer. If they"
                            + " should follow the table, enable its cache, or send the changes through its input. Then run streamwright mend for each topic",
                    task.environment().taskId(),
                    write.store,
                    topics,
                    stores);
        }
    }

    /** The nodes that the writes to a store do not reach.  */
    private record Exclusion(String store, GraphNode writer, Set<String> nodes) {}

    /** A processor, and whether it writes because of a record that it has received. */
    private record Writer(String name, boolean responds) {}

    /** A materialized table, as its operator has declared it. */
    record Declared(String store, TableOutlet<?, ?> outlet) {}

    private final class Table {
        private final GraphNode node;
        private final String store;
        private final TableOutlet<Object, Object> outlet;
        private final Map<Writer, Set<String>> excludedByWriter = new HashMap<>();

        /** The processors that have written in response to a record. */
        private final Set<String> responders = new HashSet<>();

        /** Whether the outlet may hold a write. */
        private boolean isWritten;

        /** Whether a write can be the response to an earlier one. */
        private boolean mayEcho;

        @SuppressWarnings("unchecked") // the graph is untyped
        Table(GraphNode node, Declared declared) {
            this.node = node;
            this.store = declared.store;
            this.outlet = (TableOutlet<Object, Object>) declared.outlet;
        }

        void written(RowChange<?, ?> change) {
            GraphNode writer = task.cursor().node();
            if (writer == null) {
                return; // the user of a test driver prepares the store
            }
            if (mayEcho && keepsValue(change)) {
                return;
            }
            writers.add(writer.name());
            writes++;
            if (checkedStores.add(store) && task.stores().isRestoredFromInput(store)) {
                LOG.warn(
                        "task={} processor {} writes to store {}, which is loaded from its source topic. A restore undoes the write, but not its results, so derived tables can become wrong; give the table a changelog of its own",
                        task.environment().taskId(),
                        writer.name(),
                        store);
            }
            take(change, excludedFor(new Writer(writer.name(), task.cursor().record() != null)));
        }

        void writtenInInit(RowChange<?, ?> change) {
            GraphNode writer = task.cursor().node();
            task.cursor().moveTo(null);
            take(change, Set.of());
            task.cursor().moveTo(writer);
        }

        private static boolean keepsValue(RowChange<?, ?> change) {
            return Arrays.equals(
                    change.before().serializedValue(), change.after().serializedValue());
        }

        private Set<String> excludedFor(Writer writer) {
            if (writer.responds && responders.add(writer.name)) {
                excludedByWriter.clear();
            }
            return excludedByWriter.computeIfAbsent(
                    writer, _ -> outlet.excludedFor(writer.name, writer.responds ? responders : Set.of()));
        }

        /** The wall clock of a punctuation would close windows. Only where Kafka Streams forwards a plain row does it keep that time. */
        private long timestampOf(RowChange<?, ?> change) {
            if (change.timestamp() >= 0) {
                return change.timestamp();
            }
            long timeMs = task.cursor().timestamp();
            boolean keepsTime =
                    task.cursor().record() != null || (outlet.isCached() && !(change.key() instanceof Windowed));
            return Math.max(0, keepsTime ? timeMs : Math.min(timeMs, task.time().streamTime()));
        }

        @SuppressWarnings("unchecked") // as above
        void take(RowChange<?, ?> change, Set<String> excluded) {
            Cursor cursor = task.cursor();
            if (!excluded.isEmpty() && !keepsValue(change)) {
                warnOfMissedWrite(new Exclusion(store, Objects.requireNonNull(cursor.node()), excluded));
            }
            cursor.undoLog().giveUp();
            long timestamp = timestampOf(change);
            outlet.changed(
                    new Record<Object, @Nullable Object>(change.key(), null, timestamp, cursor.headers()),
                    (RowChange<Object, Object>) change,
                    excluded);
            isWritten = true;
            hasQueued |= !outlet.isCached();
        }

        /** Returns whether the table has writes to forward, which the caller must then do. */
        boolean startRound() {
            boolean result = isWritten;
            isWritten = false;
            mayEcho |= result;
            return result;
        }
    }
}
