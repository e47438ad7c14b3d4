package io.streamwright.transaction;

import com.google.common.collect.Maps;
import io.streamwright.log.client.CommitResult;
import io.streamwright.store.TaskStores;
import io.streamwright.store.view.CommitInFlight;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The commit to which a task rolls back. It moves on when the next commit is known to have succeeded, from the response
 * or from the committed offsets.
 *
 * <p>Confined to the task's thread.
 */
final class LastCommit {
    private final TaskStores stores;
    private final Runnable onCommit;

    private Map<TopicPartition, OffsetAndMetadata> offsets = Map.of();

    /** The input offsets that were sealed with store writes, until the outcome of their commit is known. */
    private @Nullable Map<TopicPartition, OffsetAndMetadata> undecided;

    LastCommit(TaskStores stores, Runnable onCommit) {
        this.stores = stores;
        this.onCommit = onCommit;
    }

    Map<TopicPartition, OffsetAndMetadata> offsets() {
        return offsets;
    }

    /** Ends the store writes of the transaction that is about to commit these input offsets. */
    void seal(Map<TopicPartition, OffsetAndMetadata> next) {
        stores.seal();
        undecided = next;
    }

    /** Requests the commit, and lets queries see the sealed writes as soon as it has succeeded. */
    CompletableFuture<CommitResult> send(TaskWriter writer) {
        if (undecided == null) {
            return writer.commit();
        }
        CommitInFlight shown = stores.committing(positions(undecided));
        CompletableFuture<CommitResult> reply = writer.commit();
        var _ = writer.outcome().whenComplete((_, error) -> shown.decide(error == null));
        return reply;
    }

    /** Returns whether the committing transaction has input offsets, and they are the committed ones. */
    boolean isUnchanged() {
        return offsets.equals(undecided);
    }

    void aborted() {
        undecided = null;
    }

    /**
     * Applies the sealed transaction, if there is one, which has committed.
     *
     * @param written the next offset in each partition that it wrote, from which the stores take their changelog
     *     positions
     */
    void committed(Map<TopicPartition, Long> written) {
        Map<TopicPartition, OffsetAndMetadata> next = undecided;
        undecided = null; // if applying fails, the stores catch up from their changelogs
        if (next != null) {
            Map<TopicPartition, Long> positions = positions(next);
            positions.putAll(written);
            stores.commit(positions(next), positions);
            offsets = next;
            onCommit.run();
        }
    }

    /**
     * Adopts the group's committed offsets, and applies or discards the store writes of a commit with unknown outcome
     * accordingly. Returns whether they were applied.
     */
    boolean resolve(Map<TopicPartition, OffsetAndMetadata> ofGroup) {
        boolean tookEffect = ofGroup.equals(undecided) && !ofGroup.equals(offsets);
        if (tookEffect) {
            // Its changelog offsets are unknown, so the positions stay and the restore reads its records again.
            committed(stores.changelogPositions());
        }
        undecided = null;
        stores.rollback();
        offsets = ofGroup;
        return tookEffect;
    }

    static Map<TopicPartition, Long> positions(Map<TopicPartition, OffsetAndMetadata> offsets) {
        return new HashMap<>(Maps.transformValues(offsets, OffsetAndMetadata::offset));
    }
}
