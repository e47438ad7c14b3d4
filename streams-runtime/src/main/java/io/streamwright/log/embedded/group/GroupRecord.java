package io.streamwright.log.embedded.group;

import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * A change to a group's state.
 *
 * <p>Each record holds the full state for its {@link #key}, so storage may keep only the latest per key, and recovery
 * may apply those in any order.
 */
public sealed interface GroupRecord {

    String groupId();

    /** Returns the storage key, unique across groups; a record replaces the previous one with the same key. */
    String key();

    /** Returns whether this record deletes the stored record with the same key, instead of replacing it. */
    default boolean isTombstone() {
        return false;
    }

    /**
     * A member joined, starting a new generation, or left.
     *
     * @param memberId the current member; null if the group is empty
     */
    record MembershipChanged(
            String groupId, int generation, @Nullable String memberId) implements GroupRecord {
        @Override
        public String key() {
            return "member/" + groupId;
        }
    }

    /**
     * The group received an end marker with a higher transaction coordinator epoch, and rejects markers with lower
     * epochs from now on.
     */
    record CoordinatorSeen(String groupId, int coordinatorEpoch) implements GroupRecord {
        @Override
        public String key() {
            return "coordinator/" + groupId;
        }
    }

    /** An offset was committed. */
    record OffsetCommitted(String groupId, TopicPartition partition, WrittenOffset committed) implements GroupRecord {
        @Override
        public String key() {
            return "offset/" + groupId + "/" + partition.topic() + "/" + partition.partition();
        }
    }

    /** A committed offset was deleted. */
    record OffsetRemoved(String groupId, TopicPartition partition) implements GroupRecord {
        @Override
        public String key() {
            return "offset/" + groupId + "/" + partition.topic() + "/" + partition.partition();
        }

        @Override
        public boolean isTombstone() {
            return true;
        }
    }

    /** A producer added offsets to its transaction, or the transaction ended. */
    record ProducerUpdated(String groupId, GroupProducer producer) implements GroupRecord {
        @Override
        public String key() {
            return "producer/" + groupId + "/" + producer.producerId();
        }
    }

    /**
     * Resets an idle producer's last write time after the clock moved back past it.
     *
     * @param epoch the lowest epoch that may add offsets
     * @param sinceMs the new last write time
     */
    record ProducerIdle(String groupId, long producerId, long epoch, long sinceMs) implements GroupRecord {
        @Override
        public String key() {
            return "producer/" + groupId + "/" + producerId;
        }
    }

    /** An idle producer's state expired. */
    record ProducerExpired(String groupId, long producerId) implements GroupRecord {
        @Override
        public String key() {
            return "producer/" + groupId + "/" + producerId;
        }

        @Override
        public boolean isTombstone() {
            return true;
        }
    }

    /**
     * An offset with its write order: of two committed offsets, the one written later wins.
     *
     * @param position increases with every write to the group
     */
    record WrittenOffset(OffsetAndMetadata offset, long position) {}

    /**
     * A consumer group's state for one producer that commits its offsets in transactions.
     *
     * @param epoch the lowest producer epoch that may add offsets; while a transaction is open, the epoch that it uses
     * @param isOpen whether a transaction is open
     * @param nextSequence the sequence number expected on the next request to add offsets in that epoch
     * @param pending the open transaction's offsets
     * @param lastWriteMs when it last added offsets or ended a transaction
     */
    record GroupProducer(
            long producerId,
            long epoch,
            boolean isOpen,
            int nextSequence,
            Map<TopicPartition, WrittenOffset> pending,
            long lastWriteMs) {
        public GroupProducer {
            pending = Map.copyOf(pending);
            if (!isOpen && !pending.isEmpty()) {
                throw new IllegalArgumentException(
                        "pending offsets without a transaction: producerId=" + producerId + " epoch=" + epoch);
            }
        }
    }
}
