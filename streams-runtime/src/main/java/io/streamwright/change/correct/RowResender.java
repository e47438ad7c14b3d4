package io.streamwright.change.correct;

import com.google.common.collect.Iterables;
import com.google.common.primitives.Longs;
import io.streamwright.change.fill.AgeLimits;
import io.streamwright.change.fill.StoreAccess;
import io.streamwright.control.Entry;
import io.streamwright.errors.StreamsException;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.api.Record;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.state.spec.SpecifiedStoreBuilder;
import io.streamwright.store.ListedKeys.Listed;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.graph.NodeCalls;
import io.streamwright.task.graph.NodeContext;
import io.streamwright.task.graph.TaskContext;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.StoreNode;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TableRows;
import io.streamwright.topology.TimeOrderedBuffer;
import io.streamwright.topology.TopologyNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Sends the rows of a table to one of its outputs again, through the operators in between. No update may be cached. Confined to the task's thread. */
final class RowResender implements AutoCloseable {

    private final Entry.Mend request;
    private final OutputPath path;
    private final TaskContext task;
    private final NodeCalls nodes;
    private final StoreAccess stores;
    private final NodeContext context;

    private final TableOperator toStream;
    private final List<TableOperator> suppressions;

    /** By the node whose input they read. They are opened with the first row, since that runs user code. */
    private final Map<String, TableRows.Reader> readers = new HashMap<>();

    private final String firstStep;

    /** The nodes that branch off behind a step. They have had the rows. */
    private final Set<String> branches;

    /** The retention of each window store from which the rows are computed; 0 if it is unknown. */
    private final Map<String, Long> retentionsMs;

    private final boolean hasWindows;

    RowResender(Entry.Mend request, OutputPath path, Blueprint topology, TaskAccess access) {
        List<String> steps = path.rowSteps(topology);

        this.request = request;
        this.path = path;
        this.task = access.context();
        this.nodes = access.nodes();
        this.stores = new StoreAccess(task);
        this.context = nodes.openContext();
        this.toStream = Iterables.getOnlyElement(path.streams());
        this.suppressions =
                path.tables().stream().filter(TableOperator::isBuffer).toList();
        this.firstStep = steps.getFirst();
        this.branches = access.definition().subTopology().nodes().stream()
                .filter(node -> !Collections.disjoint(node.parents(), steps) && !steps.contains(node.name()))
                .map(TopologyNode::name)
                .collect(Collectors.toSet());
        this.retentionsMs = path.stores().stream()
                .map(name -> Objects.requireNonNull(topology.stores().get(name)))
                .filter(store -> store.content().windows().isPresent())
                .collect(Collectors.toMap(StoreNode::name, RowResender::retentionMsOf));
        this.hasWindows = path.hasWindows(topology);
    }

    private static long retentionMsOf(StoreNode store) {
        return store.builder() instanceof SpecifiedStoreBuilder<?> builtIn
                ? builtIn.spec().retentionMs().orElse(0)
                : 0;
    }

    /**
     * Handles a key of a store as one unit of work. Returns why its row was not sent. That reaches no exception handler: the application
     * would have run on without the mend.
     */
    Optional<Throwable> resend(String store, Listed<Object> listed) {
        List<Optional<Throwable>> attempts = new ArrayList<>(1);
        HeldResult stored = listed.key().held().get();
        nodes.runUnit(
                toStream.node(),
                List.of(request.stepId(), store, listed.position()),
                stored,
                () -> attempts.add(nodes.attempt(
                        toStream.node(), () -> send(store, listed.key().read(), stored.timestamp()))));
        return attempts.isEmpty()
                ? Optional.of(new StreamsException("the log has rejected it"))
                : Iterables.getLast(attempts);
    }

    private void send(String store, Object key, long storedMs) {
        if (hasWindows && (!stores.keys(store).lists(key) || mayHaveExpired(key))) {
            return;
        }
        suppressions.forEach(suppression -> revise(suppression, key));
        ValueAndTimestamp<Object> row = rowBefore(toStream, key);

        long timestamp = AgeLimits.accepted(
                Longs.max(0, storedMs, row == null ? 0 : row.timestamp(), RowSender.presentMs(task)),
                request.maxAgeMs(),
                task.clock().nowMs());
        long sent = nodes.forwardedBy(path.sink());
        if (row != null) {
            nodes.without(
                    branches,
                    () -> nodes.deliver(
                            firstStep, new Record<@Nullable Object, @Nullable Object>(key, row.value(), timestamp)));
        }
        if (hasWindows
                && path.obstacleToMending().isEmpty()
                && nodes.forwardedBy(path.sink())
                        == sent) { // the command deletes no window, but this one is known to have no row
            nodes.delete(path.sink(), new Record<@Nullable Object, @Nullable Object>(key, null, timestamp));
        }
    }

    /** A waiting update may have come through an earlier version of a function, and would later replace the right row. */
    @SuppressWarnings("unchecked") // the buffer has the keys and values of its table
    private void revise(TableOperator suppression, Object key) {
        var buffer = (TimeOrderedBuffer<Object, Object>)
                task.store(suppression.store().orElseThrow());
        if (buffer.waiting(key) != null) {
            buffer.revise(key, ValueAndTimestamp.getValueOrNull(rowBefore(suppression, key)));
        }
    }

    private @Nullable ValueAndTimestamp<Object> rowBefore(TableOperator operator, Object key) {
        return readers.computeIfAbsent(
                        operator.node(), _ -> operator.rows().orElseThrow().open(context))
                .find(key);
    }

    /** Returns whether one side of a join may have dropped the window, so that the output has a better result than the stores. */
    private boolean mayHaveExpired(Object key) {
        return key instanceof Windowed<?> windowed
                && retentionsMs.entrySet().stream()
                        .anyMatch(store ->
                                windowed.window().start() <= task.time().streamTime() - store.getValue()
                                        && !stores.keys(store.getKey()).lists(key));
    }

    @Override
    public void close() {
        nodes.closeContext(context, () -> readers.values().forEach(TableRows.Reader::close));
    }
}
