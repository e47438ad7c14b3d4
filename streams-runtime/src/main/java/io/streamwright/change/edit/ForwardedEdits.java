package io.streamwright.change.edit;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterators;
import io.streamwright.KeyValue;
import io.streamwright.log.LogRecord;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.store.RowEdits;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.graph.OperatorWait;
import io.streamwright.task.graph.TableWrites;
import io.streamwright.task.graph.TaskContext;
import io.streamwright.task.graph.WorkSource;
import io.streamwright.task.rollback.TransactionalState;
import io.streamwright.topology.OperatorWork;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.TopologyNode;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the forwarded edits of a savepoint to a task's tables, as updates.
 *
 * <p><b>Invariant:</b> an edit leaves its store of {@link RowEdits} in the transaction that writes its row and emits its update.
 *
 * <p>Upstream tables come first, and each ends its transaction. So the edit of a derived row finds the results of the edits before it.
 *
 * <p>Confined to the task's thread.
 */
final class ForwardedEdits implements WorkSource.Exclusive, TransactionalState {
    private static final Logger LOG = LoggerFactory.getLogger(ForwardedEdits.class);

    private final TaskContext task;
    private final TableWrites tables;
    private final EditStores edits;

    /** The edited stores, each with the first node that uses it. */
    private final Map<String, String> nodes = new LinkedHashMap<>();

    private final Queue<String> unfinished = new ArrayDeque<>();
    private final Queue<KeyValue<Bytes, byte[]>> batch = new ArrayDeque<>();
    private final Set<String> reported = new HashSet<>();

    /** The last applied key of the first unfinished store. A scan from its start would pass over all deleted edits again. */
    private @Nullable Bytes lastKey;

    ForwardedEdits(Set<String> stores, TaskAccess access) {
        this.task = access.context();
        this.tables = access.tables();
        this.edits = new EditStores(access);
        for (TopologyNode node : access.definition().subTopology().nodes()) {
            if (node instanceof ProcessorNode processor) {
                processor.stores().stream()
                        .filter(stores::contains)
                        .sorted()
                        .forEach(store -> nodes.putIfAbsent(store, node.name()));
            }
        }
    }

    @Override
    public boolean holdsInput() {
        while (!unfinished.isEmpty() && !hasNextIn(unfinished.element())) {
            unfinished.remove();
            lastKey = null;
        }
        return !unfinished.isEmpty();
    }

    private boolean hasNextIn(String store) {
        if (batch.isEmpty()) {
            try (KeyValueIterator<Bytes, byte[]> rest = edits.of(store).range(lastKey, null)) {
                batch.addAll(EditStores.nextBatch(Iterators.filter(
                        rest, entry -> !isFormerRow(entry) || !task.stores().isRestoredFromInput(store))));
            }
        }
        return !batch.isEmpty();
    }

    /** Those are left to {@link FormerRows}, unless a rescale has since put them into a changelog. */
    private static boolean isFormerRow(KeyValue<Bytes, byte[]> entry) {
        return RowEdits.formerUntil(entry.value).isPresent();
    }

    @Override
    public Unit runNext() {
        String store = unfinished.element();

        KeyValue<Bytes, byte[]> next = batch.remove();
        LogRecord edit = RowEdits.decode(next.key.get(), next.value);

        lastKey = next.key;
        task.cursor().enterWithoutRecord(Math.max(0, edit.timestamp()));
        edits.of(store).delete(next.key); // outside of the unit, so that a skipped edit is gone too
        if (isFormerRow(next)) {
            return Unit.STEP;
        }
        edits.runUnit(requireNonNull(nodes.get(store)), store, next.key, edit, () -> apply(store, edit));
        if (!hasNextIn(store)) {
            LOG.info(
                    "task {} has applied the forwarded edits of store {}",
                    task.environment().taskId(),
                    store);
            task.requestCommit();
        }
        return Unit.STEP;
    }

    private void apply(String store, LogRecord edit) {
        RowEdits.updateOf(task.stores().store(store), edit).ifPresent(update -> {
            if (!tables.update(store, update.key(), update.value(), update.timestamp()) && reported.add(store)) {
                LOG.warn(
                        "task {}: store {} is not a table's, so its edits change rows and emit no update",
                        task.environment().taskId(),
                        store);
            }
        });
    }

    @Override
    public Optional<OperatorWait> describeWait(UnaryOperator<String> labels) {
        if (!holdsInput()) {
            return Optional.empty();
        }
        String store = unfinished.element();
        return Optional.of(new OperatorWait(
                OperatorWork.Kind.FILL,
                labels.apply(requireNonNull(nodes.get(store))),
                "forwards the edits of store " + store + " from a savepoint"));
    }

    @Override
    public void rewound() {
        unfinished.clear();
        unfinished.addAll(nodes.keySet());
        batch.clear();
        lastKey = null;
    }
}
