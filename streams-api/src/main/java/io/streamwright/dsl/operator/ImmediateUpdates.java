package io.streamwright.dsl.operator;

import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.topology.HeldUpdate;
import io.streamwright.topology.OperatorNotes;
import io.streamwright.topology.RowChange;
import io.streamwright.topology.StoredRow;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Forwards every update of a table without a cache, in the order of the writes.
 *
 * <p>The operator's own updates go at once. The writes of other code are queued, since the writer may be running in the
 * middle of an earlier update, which they must not overtake.
 *
 * <p>Confined to the task's thread.
 */
final class ImmediateUpdates<K, V> extends TableUpdates<K, V> {
    private final ProcessorContext<K, Change<V>> context;
    private final boolean sendsOldValues;
    private final TableRole.Reach reach;
    private final boolean isVersioned;
    private final Queue<Queued<K, V>> queue = new ArrayDeque<>(0);

    /** The last forwarded row of each key that was queued since the queue was last empty. */
    private Map<Bytes, StoredRow<K, V>> forwarded = new HashMap<>();

    ImmediateUpdates(
            ProcessorContext<K, Change<V>> context,
            boolean sendsOldValues,
            TableRole.Reach reach,
            boolean isVersioned) {
        this.context = context;
        this.sendsOldValues = sendsOldValues;
        this.reach = reach;
        this.isVersioned = isVersioned;
    }

    @Override
    boolean usesOldValue() {
        return sendsOldValues || !queue.isEmpty();
    }

    @Override
    public void send(
            Record<K, ?> cause,
            @Nullable V value,
            long timestamp,
            @Nullable StoredRow<K, V> before,
            StoredRow<K, V> after) {
        if (!queue.isEmpty()) {
            enqueue(cause, new RowChange<>(cause.key(), Objects.requireNonNull(before), after, timestamp), Set.of());
            forwardQueued();
            return;
        }
        V oldValue = sendsOldValues ? Objects.requireNonNull(before).value() : null;
        boolean latest = after.validToMs() == VersionedKeyValueStore.PUT_RETURN_CODE_VALID_TO_UNDEFINED;
        context.forward(cause.withValue(new Change<>(value, oldValue, latest)).withTimestamp(timestamp));
    }

    @Override
    public Set<String> excludedFor(Optional<String> writer, Set<String> users) {
        return reach.excludedFor(writer, users);
    }

    @Override
    void hold(Record<K, ?> cause, RowChange<K, V> change, Set<String> excluded) {
        // A versioned row that does not exist now may have existed at the time of the deletion.
        if (change.before().exists() || change.after().exists() || isVersioned) {
            enqueue(cause, change, excluded);
        }
    }

    private void enqueue(Record<K, ?> cause, RowChange<K, V> change, Set<String> excluded) {
        long timestamp = change.timestamp() < 0 ? cause.timestamp() : change.timestamp();
        HeldUpdate<K, V> update =
                HeldUpdates.of(change.before(), change.after(), cause, timestamp, OperatorNotes.of(context));
        forwarded.putIfAbsent(Bytes.wrap(change.after().id()), change.before());
        queue.add(new Queued<>(update, excluded));
    }

    @Override
    StoredRow<K, V> lastForwarded(StoredRow<K, V> current) {
        return queue.isEmpty() ? current : forwarded.getOrDefault(Bytes.wrap(current.id()), current);
    }

    @Override
    public void forwardQueued() {
        OperatorNotes notes = OperatorNotes.of(context);
        for (int left = queue.size(); left > 0; left--) {
            Queued<K, V> next = queue.remove();
            if (queue.isEmpty()) {
                forwarded = new HashMap<>();
            } else if (next.update.isLatest()) {
                forwarded.put(Bytes.wrap(next.update.after().id()), next.update.after());
            }
            notes.without(next.excluded, () -> HeldUpdates.forward(next.update, notes, sendsOldValues));
        }
    }

    @Override
    public void emitPending() {
        forwardQueued();
    }

    private record Queued<K, V>(HeldUpdate<K, V> update, Set<String> excluded) {}
}
