package io.streamwright.store.changelog;

import io.streamwright.log.FetchedRecords;
import io.streamwright.log.LogTopics;
import io.streamwright.loop.Clock;
import io.streamwright.store.changelog.Divergence.Kind;
import io.streamwright.store.committed.Checkpoint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a store can continue from its position, and has it rebuilt if not.
 *
 * <p>Compaction removes a tombstone no earlier than {@code delete.retention.ms} after it was committed. A store has
 * therefore missed none if it gets from one {@link Checkpoint} to the next within that time, or if nothing was written
 * in between.
 *
 * <p>A log that reports its tombstone horizons needs no such estimate: a store must not be behind them.
 *
 * <p>Owner: the follower.
 */
final class ReplicaVerifier {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaVerifier.class);

    /** A store that is being followed gets a checkpoint only now and then, which a tiny retention must not turn into rebuilds. */
    private static final long MIN_STALL_MS = 300_000;

    private final Replica replica;
    private final String topic;
    private final LogTopics topics;
    private final Clock clock;
    private Phase phase = Phase.RESUMING;
    /** The bounds that the store has to reach for its next checkpoint; null if it has reached them. */
    private @Nullable ChangelogBounds goal;

    private @Nullable Divergence truncation;
    /** The horizons at the last verification, which a store that is being rebuilt may be behind. */
    private Map<TopicPartition, Long> verifiedHorizons = Map.of();

    ReplicaVerifier(Replica replica, LogTopics topics, Clock clock) {
        this.replica = replica;
        this.topic = replica.partitions().get(0).topic();
        this.topics = topics;
        this.clock = clock;
    }

    /** Compares the store with bounds that were looked up after its last write, and leaves it at a position to read from. */
    void verify(ChangelogBounds bounds) {
        if (!isEmpty()) {
            Optional<Divergence> divergence = replaced(bounds)
                    .or(() -> Optional.ofNullable(truncation))
                    .or(() -> replica.partitions().stream()
                            .flatMap(partition -> outOfBounds(partition, bounds).stream())
                            .findFirst())
                    .or(() -> phase == Phase.REBUILDING ? Optional.empty() : outdated(bounds));
            if (divergence.isPresent()) {
                replica.clear(divergence.get());
                LOG.warn(
                        "store {} is rebuilt from {}: {}",
                        replica.name(),
                        replica.partitions(),
                        divergence.get().reason());
            }
        }
        truncation = null;
        verifiedHorizons = bounds.tombstoneHorizons();
        if (isEmpty()) {
            replica.checkpoint(new Checkpoint(bounds.topicId(topic), bounds.timeMs(), 0));
            phase = Phase.REBUILDING;
        }
        for (TopicPartition partition : replica.partitions()) {
            if (replica.position(partition) < bounds.startOffset(partition)) {
                replica.apply(new FetchedRecords(partition, List.of(), bounds.startOffset(partition)));
            }
        }
        goal = bounds;
    }

    private boolean isEmpty() {
        return replica.partitions().stream().allMatch(partition -> replica.position(partition) == 0);
    }

    private Optional<Divergence> replaced(ChangelogBounds bounds) {
        Uuid id = bounds.topicId(topic);
        return replica.checkpoint()
                .filter(last -> last.isOfAnotherTopicThan(id))
                .map(last -> new Divergence(
                        Kind.REPLACED,
                        "topic " + topic + " was recreated or is on another log (id " + id + ", was " + last.topicId()
                                + ")"));
    }

    private Optional<Divergence> outOfBounds(TopicPartition partition, ChangelogBounds bounds) {
        long position = replica.position(partition);
        String where = "it is at offset " + position + " of " + partition;
        if (position > bounds.highWatermark(partition)) {
            return Optional.of(
                    new Divergence(Kind.TRUNCATED, where + ", which ends at " + bounds.highWatermark(partition)));
        }
        if (position > bounds.endOffset(partition)) {
            return Optional.of(
                    new Divergence(Kind.REWOUND, where + ", whose committed offset is " + bounds.endOffset(partition)));
        }
        if (position > 0 && isCutOff(position, bounds.startOffset(partition))) {
            return Optional.of(
                    new Divergence(Kind.OUTDATED, where + ", which starts at " + bounds.startOffset(partition)));
        }
        long horizon = bounds.tombstoneHorizons().getOrDefault(partition, 0L);
        if (position > 0 && position < horizon && horizon > verifiedHorizons.getOrDefault(partition, 0L)) {
            return Optional.of(new Divergence(
                    Kind.OUTDATED, where + ", whose tombstones before offset " + horizon + " were removed"));
        }
        return Optional.empty();
    }

    private boolean isCutOff(long position, long startOffset) {
        if (!topics.canDelete()) {
            // On such a log a reset deletes the records instead of the topic, so the topic id stays.
            return position < startOffset || (position == startOffset && replica.hasEntriesOfInternalTopic());
        }
        // Retention may have removed nothing more than the commit marker that follows the position.
        long completeUpTo = replica.partitions().size() == 1
                ? replica.checkpoint().map(Checkpoint::endOffset).orElse(0L)
                : 0;
        return Math.max(position, completeUpTo) < startOffset;
    }

    private Optional<Divergence> outdated(ChangelogBounds bounds) {
        Checkpoint last = replica.checkpoint().orElse(null);
        if (last == null || !bounds.tombstoneHorizons().isEmpty() || endOffset(bounds) <= last.endOffset()) {
            return Optional.empty();
        }
        long ageMs = Math.abs(clock.nowMs() - last.timeMs()); // a checkpoint far in the future proves nothing either
        if (phase != Phase.RESUMING && ageMs < MIN_STALL_MS) {
            return Optional.empty();
        }
        long retentionMs = topics.tombstoneRetentionMs(topic).orElse(Long.MAX_VALUE);
        return ageMs < retentionMs
                ? Optional.empty()
                : Optional.of(new Divergence(
                        Kind.OUTDATED,
                        "it may miss deletions of the last " + ageMs + " ms, because topic " + topic
                                + " has delete.retention.ms=" + retentionMs));
    }

    private long endOffset(ChangelogBounds bounds) {
        return replica.partitions().stream().mapToLong(bounds::endOffset).sum();
    }

    /** Notes that a leader without all of the store's records took over, even if it has grown past the position since. */
    void truncated(TopicPartition partition) {
        truncation = new Divergence(
                Kind.TRUNCATED, partition + " was truncated below its offset " + replica.position(partition));
    }

    /**
     * Sets the end offsets at which the next checkpoint is saved, unless earlier ones are still to be reached. Returns
     * false if the topic id has changed, so that the store must be verified again.
     */
    boolean aimAt(ChangelogBounds bounds) {
        if (goal == null) {
            goal = bounds;
        }
        return replaced(bounds).isEmpty();
    }

    /**
     * Saves a checkpoint if the store has reached the end offsets set for it. Returns false if that took so long that
     * the store may have missed tombstones and must be verified again.
     */
    boolean checkpointAtGoal() {
        ChangelogBounds bounds = goal;
        if (bounds == null
                || replica.partitions().stream()
                        .anyMatch(partition -> replica.position(partition) < bounds.endOffset(partition))) {
            return true;
        }
        Optional<Divergence> outdated = outdated(bounds);
        if (outdated.isPresent()) {
            if (phase != Phase.REBUILDING) {
                return false;
            }
            LOG.warn(
                    "store {} was rebuilt slowly: {}. Raise that setting above the time that a restore takes",
                    replica.name(),
                    outdated.get().reason());
        }
        long timeMs = outdated.isPresent() ? clock.nowMs() : bounds.timeMs(); // or the next goal would be late too
        replica.checkpoint(new Checkpoint(bounds.topicId(topic), timeMs, endOffset(bounds)));
        phase = Phase.FOLLOWING;
        goal = null;
        return true;
    }

    /**
     * Returns whether the store has reached its changelog's end offsets at least once since it was opened or emptied.
     */
    boolean isCaughtUp() {
        return phase == Phase.FOLLOWING;
    }

    private enum Phase {
        /** Continues from a position that was found in the store. */
        RESUMING,
        /** Started empty, so that another rebuild would be no faster. */
        REBUILDING,
        /** Has reached the changelog's end offsets at least once. */
        FOLLOWING
    }
}
