package io.streamwright.dsl.operator;

import com.google.common.primitives.Longs;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.topology.HeldUpdate;
import io.streamwright.topology.OperatorNotes;
import io.streamwright.topology.RowChange;
import io.streamwright.topology.StoredRow;
import io.streamwright.topology.UpdateMap;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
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

    /** Whether a join reads the rows as they were last forwarded. */
    private final boolean isJoined;

    /** The queued updates by their numbers, from {@link #first} up to {@link #end}. */
    private final UpdateMap<K, V> queue;

    /** The nodes that the queued updates must not reach, each from the number of an update on. */
    private final NavigableMap<Long, Set<String>> exclusions = new TreeMap<>();

    /** Has the last forwarded row as the old one, for each key that was queued since the queue was last empty. */
    private final UpdateMap<K, V> forwarded;

    private long first;
    private long end;

    ImmediateUpdates(
            ProcessorContext<K, Change<V>> context, TableRole role, TableRole.Reach reach, boolean isVersioned) {
        this.context = context;
        this.sendsOldValues = role.sendsOldValues();
        this.reach = reach;
        this.isVersioned = isVersioned;
        this.isJoined = role.unforwarded().isPresent();
        this.queue = OperatorNotes.of(context).createUpdateMap();
        this.forwarded = OperatorNotes.of(context).createUpdateMap();
    }

    private boolean hasQueued() {
        return first < end;
    }

    @Override
    boolean usesOldValue() {
        return sendsOldValues || hasQueued();
    }

    @Override
    public void send(
            Record<K, ?> cause,
            @Nullable V value,
            long timestamp,
            @Nullable StoredRow<K, V> before,
            StoredRow<K, V> after) {
        if (hasQueued()) {
            enqueue(cause, new RowChange<>(cause.key(), Objects.requireNonNull(before), after, timestamp), Set.of());
            forwardQueued();
            return;
        }
        V oldValue = sendsOldValues ? Objects.requireNonNull(before).value() : null;
        boolean latest = after.validToMs() == VersionedKeyValueStore.PUT_RETURN_CODE_VALID_TO_UNDEFINED;
        context.forward(cause.withValue(new Change<>(value, oldValue, latest)).withTimestamp(timestamp));
    }

    @Override
    public Set<String> excludedFor(String writer, Set<String> responders) {
        return reach.excludedFor(writer, responders);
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
        if (isJoined && forwarded.get(idOf(change.after())) == null) {
            forwarded.put(idOf(change.after()), update.withRows(change.before(), change.before()));
        }
        if (!hasQueued() || !excluded.equals(exclusions.lastEntry().getValue())) {
            exclusions.put(end, excluded);
        }
        queue.put(keyOf(end), update);
        end++;
    }

    private static Bytes idOf(StoredRow<?, ?> row) {
        return Bytes.wrap(row.id());
    }

    private static Bytes keyOf(long number) {
        return Bytes.wrap(Longs.toByteArray(number));
    }

    @Override
    StoredRow<K, V> lastForwarded(StoredRow<K, V> current) {
        HeldUpdate<K, V> last = hasQueued() ? forwarded.get(idOf(current)) : null;
        return last == null ? current : last.before();
    }

    @Override
    public void forwardQueued() {
        for (long last = end; first < last; ) {
            HeldUpdate<K, V> next = Objects.requireNonNull(queue.get(keyOf(first)));
            Set<String> excluded =
                    Objects.requireNonNull(exclusions.floorEntry(first)).getValue();
            first++;
            if (!hasQueued()) {
                queue.clear();
                exclusions.clear();
                forwarded.clear();
            } else if (isJoined && next.isLatest()) {
                forwarded.put(idOf(next.after()), next.withRows(next.after(), next.after()));
            }
            OperatorNotes notes = OperatorNotes.of(context);
            notes.noteEffect();
            notes.without(excluded, () -> HeldUpdates.forward(next, notes, sendsOldValues));
        }
    }

    @Override
    public void emitPending() {
        forwardQueued();
    }
}
