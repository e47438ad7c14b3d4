package io.streamwright.store;

import io.streamwright.store.committed.Checkpoint;
import io.streamwright.store.committed.CommittedStorage;
import io.streamwright.store.committed.StoreUpdate;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link Checkpoint} of one store recent, so that the store is not rebuilt because it looks older than it is.
 *
 * <p>Owner: the thread that owns the store.
 */
final class Checkpointer {
    /** How often commits renew the checkpoint of a store that they do not change. */
    private static final long RENEWAL_INTERVAL_MS = 60_000;

    /** Bounds the age that a crash adds to a store with few writes; Kafka keeps tombstones for a day by default. */
    private static final long FLUSH_INTERVAL_MS = 600_000;

    private final TaskStore store;
    private final CommittedStorage storage;
    private @Nullable Checkpoint current;
    private long flushedAtMs;
    private boolean verified;
    private long openPartitionTime = Checkpoint.NO_PARTITION_TIME;
    private long sealedPartitionTime = Checkpoint.NO_PARTITION_TIME;

    Checkpointer(TaskStore store, CommittedStorage storage) {
        this.store = store;
        this.storage = storage;
        this.current = storage.initialCheckpoint(store.name()).orElse(null);
    }

    Optional<Checkpoint> current() {
        return Optional.ofNullable(current);
    }

    /** Returns whether the store was compared with its changelog since it was opened. */
    boolean isVerified() {
        return verified;
    }

    long partitionTime() {
        return current == null ? Checkpoint.NO_PARTITION_TIME : current.partitionTime();
    }

    void notePartitionTime(long time) {
        openPartitionTime = time;
    }

    void seal() {
        sealedPartitionTime = openPartitionTime;
    }

    /** Records the result of a comparison with the changelog. An empty store saves it with its first entries. */
    void verified(Checkpoint next) {
        if (!verified) {
            verified = true;
            flushedAtMs = current == null ? next.timeMs() : current.timeMs();
        }
        if (next.endOffset() == 0) {
            current = next;
            return;
        }
        List<StoreUpdate> updates = List.of(unchanged().with(next.withPartitionTime(partitionTime())));
        storage.write(updates);
        written(updates);
    }

    /**
     * Attaches the current checkpoint without renewing its time, for updates that do not prove the store to be up to
     * date.
     */
    List<StoreUpdate> carry(List<StoreUpdate> updates) {
        Checkpoint known = current;
        return known == null ? updates : attach(updates, position -> known.withPartitionTime(sealedPartitionTime));
    }

    /** Adds a new checkpoint to the updates of a transaction that the log accepted from the changelog's only writer. */
    List<StoreUpdate> renew(List<StoreUpdate> updates, long timeMs) {
        Checkpoint known = current;
        if (known == null
                || store.changelog().isEmpty()
                || (updates.isEmpty() && timeMs - known.timeMs() < RENEWAL_INTERVAL_MS)) {
            return updates;
        }
        long before = position();
        int commitMarker = store.writesChangelog() ? 1 : 0;
        return attach(
                updates.isEmpty() ? List.of(unchanged()) : updates,
                position -> new Checkpoint(
                        known.topicId(),
                        timeMs,
                        position > before ? position + commitMarker : known.endOffset(),
                        sealedPartitionTime));
    }

    private List<StoreUpdate> attach(List<StoreUpdate> updates, LongFunction<Checkpoint> atPosition) {
        return updates.stream()
                .map(update ->
                        update.store().equals(store.name()) ? update.with(atPosition.apply(update.position())) : update)
                .toList();
    }

    /** Adopts the store's checkpoint among updates that were written. */
    void written(List<StoreUpdate> updates) {
        for (StoreUpdate update : updates) {
            Checkpoint next = update.checkpoint();
            if (next != null && update.store().equals(store.name())) {
                current = next;
                if (verified && next.timeMs() - flushedAtMs >= FLUSH_INTERVAL_MS) {
                    flushedAtMs = next.timeMs();
                    storage.flush();
                }
            }
        }
    }

    private StoreUpdate unchanged() {
        return new StoreUpdate(store.name(), position(), receiver -> {});
    }

    private long position() {
        return store.changelog().isEmpty()
                ? StoreUpdate.NO_POSITION
                : storage.position(store.name()).orElse(0);
    }
}
