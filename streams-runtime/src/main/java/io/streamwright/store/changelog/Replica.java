package io.streamwright.store.changelog;

import io.streamwright.log.FetchedRecords;
import io.streamwright.store.committed.Checkpoint;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** A store that is the local copy of partitions of one topic. Called by the thread of its {@link ChangelogFollower}. */
public interface Replica {

    /** Returns the store's name. */
    String name();

    /** Returns one partition for a task's store, and all partitions for a global store. */
    List<TopicPartition> partitions();

    /** Returns whether the topic is also a task's input, whose records from the committed offset on are not processed yet. */
    boolean endsAtCommittedOffset();

    /** Returns the next offset that is not in the store; 0 for an empty store. */
    long position(TopicPartition partition);

    /** Returns whether the store has entries and its topic is an internal changelog, which an application reset empties. */
    default boolean hasEntriesOfInternalTopic() {
        return false;
    }

    /** Returns the checkpoint against which the positions are validated, if there is one. */
    Optional<Checkpoint> checkpoint();

    /** Replaces the checkpoint, which must not become durable before the records that were applied so far. */
    void checkpoint(Checkpoint checkpoint);

    /** Writes records and the position after them atomically. It may stop early; the rest is then offered again. */
    void apply(FetchedRecords fetched);

    /**
     * Empties the store for a rebuild, and sets its positions to 0.
     *
     * @throws io.streamwright.store.committed.StoreInvariantException if that is not safe; nothing was changed
     */
    void clear(Divergence divergence);
}
