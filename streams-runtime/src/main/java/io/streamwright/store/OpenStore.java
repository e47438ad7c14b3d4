package io.streamwright.store;

import io.streamwright.log.LogRecord;
import io.streamwright.processor.TaskId;
import io.streamwright.store.committed.CommittedStorage;
import io.streamwright.store.committed.StoreInvariantException;
import io.streamwright.store.committed.StoreLayout;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.store.committed.ValueLayout;
import io.streamwright.store.window.WindowHeader;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;

/**
 * The components of one open store of a task.
 *
 * @param keys converts between store keys and changelog keys
 * @param storage holds the committed entries
 * @param bytes the serialized entries, including uncommitted writes
 * @param typed the store that processors use
 */
record OpenStore(
        TaskStore definition,
        StoreLayout layout,
        StoreKeys keys,
        CommittedStorage storage,
        TransactionalStore bytes,
        TypedStore<?, ?> typed,
        Checkpointer checkpoints) {

    String name() {
        return layout.name();
    }

    /** Returns the next changelog offset that is not in the committed store. */
    long position() {
        return Math.max(0, storage.position(name()).orElse(0));
    }

    /** Freezes the open transaction's changes and appends them to the changelog, if this store writes one. */
    void writeChanges(ChangelogWriter writer) {
        Overlay changes = bytes.open();
        if (changes.isEmpty()) {
            return;
        }
        changes.freeze();
        if (definition.writesChangelog()) {
            TopicPartition changelog = definition.changelog().orElseThrow();
            ValueLayout values = layout.valueLayout();
            Function<Overlay.Write, Header[]> headers = keys.headers(bytes, values);
            changes.forEachWrite(write -> {
                StoreKeys.Logged record = keys.toChangelog(write, values);
                if (record != null) {
                    writer.append(changelog, record.timestamp(), record.key(), record.value(), headers.apply(write));
                }
            });
        }
    }

    /** Checks that the open transaction's changes are in the changelog. */
    void checkWritten() {
        if (!bytes.open().isEmpty() && !bytes.open().isFrozen()) {
            throw new IllegalStateException("store " + name() + " has changes that were not written to its changelog: "
                    + "writeChanges comes before seal");
        }
    }

    /**
     * Returns the updates that apply the committing transaction's writes to this store's storage; empty if nothing
     * changes.
     *
     * @param nextOffsets the offset after the transaction's last record, by changelog partition
     */
    List<StoreUpdate> update(Map<TopicPartition, Long> nextOffsets, TaskStoresOptions options) {
        Overlay changes = bytes.committing();
        if (changes == null) {
            return List.of();
        }
        long position = position();
        long next = StoreUpdate.NO_POSITION;
        if (definition.changelog().isPresent()) {
            Long reached = nextOffsets.get(definition.changelog().get());
            if (reached == null && definition.writesChangelog() && isLogged(changes)) {
                throw new StoreInvariantException("store " + name() + " of task " + options.taskId() + " has "
                        + changes.size() + " changed keys, but the commit wrote nothing to its changelog "
                        + definition.changelog().get() + "; the store stays at offset " + position
                        + ", restart the task to restore it");
            }
            next = reached == null ? position : reached;
            checkAdvance(next, options);
        }
        boolean moves = next != StoreUpdate.NO_POSITION && next != position;
        return changes.isEmpty() && !moves
                ? List.of()
                : bytes.committing(new StoreUpdate(name(), next, keys.expiredRange(bytes), changes));
    }

    /**
     * Returns whether a commit advances this store's changelog offset.
     *
     * @param nextOffsets the offset after the transaction's last record, by changelog partition
     */
    boolean isAdvancedBy(Map<TopicPartition, Long> nextOffsets) {
        return definition.changelog().map(nextOffsets::get).orElse(0L) > position();
    }

    /** Ends a commit whose changes were written to the storage in the given time. */
    void committed(long elapsedNanos, TaskId task) {
        Overlay changes = bytes.committing();
        if (changes != null && !changes.isEmpty()) {
            bytes.meter().committed(elapsedNanos);
        }
        bytes.afterCommit();
        bytes.iterators().checkForLeaks(task);
    }

    /** Notes how far the windows of the committed store reach at its position. Other stores note nothing. */
    void mark() {
        if (keys instanceof WindowKeys windows && definition.writesChangelog()) {
            WindowHeader header = windows.committed(bytes);
            if (header.observedMs() >= 0) {
                checkpoints.mark(
                        header.observedMs(), windows.layout().firstLiveMs(header) - definition.extraRetentionMs());
            }
        }
    }

    /** Returns whether any of the changes produces a changelog record. */
    private boolean isLogged(Overlay changes) {
        return changes.anyWrite(write -> keys.toChangelog(write, layout.valueLayout()) != null);
    }

    /**
     * Throws a {@code StoreInvariantException} if {@code nextOffset} is below the changelog offset that the store has
     * already reached.
     */
    void checkAdvance(long nextOffset, TaskStoresOptions options) {
        if (nextOffset < position()) {
            throw new StoreInvariantException("store " + name() + " of task " + options.taskId() + " in "
                    + options.directory() + " is at offset " + position() + " of "
                    + definition.changelog().map(TopicPartition::toString).orElse("no changelog")
                    + " and would go back to " + nextOffset
                    + ": the topic was recreated or lost records while the task ran. Restart the application,"
                    + " which compares its state with the log");
        }
    }

    /** Returns the storage updates that apply restored changelog records. */
    List<StoreUpdate> restoring(List<LogRecord> records, long nextOffset) {
        StoreUpdate unchanged = new StoreUpdate(name(), nextOffset, receiver -> {});
        return checkpoints.carry(bytes.restoring(keys.restoring(bytes, records, layout.valueLayout(), unchanged)));
    }
}
