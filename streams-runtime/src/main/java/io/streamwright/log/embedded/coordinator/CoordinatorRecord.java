package io.streamwright.log.embedded.coordinator;

/**
 * A change to the coordinator's state.
 *
 * <p>Each record holds the full state for its {@link #key}, so storage may keep only the latest per key, and recovery
 * may apply those in any order.
 */
public sealed interface CoordinatorRecord {

    /** Returns the storage key; a record replaces the previous one with the same key. */
    String key();

    /** Returns whether this record deletes the stored record with the same key, instead of replacing it. */
    default boolean isTombstone() {
        return false;
    }

    /** A transactional id was created or updated. */
    record IdUpdated(TransactionMetadata metadata) implements CoordinatorRecord {
        @Override
        public String key() {
            return "id/" + metadata.transactionalId();
        }
    }

    /** An idle transactional id expired. */
    record IdExpired(String transactionalId) implements CoordinatorRecord {
        @Override
        public String key() {
            return "id/" + transactionalId;
        }

        @Override
        public boolean isTombstone() {
            return true;
        }
    }

    /** The producer ids below {@code nextProducerId} have been assigned. */
    record ProducerIdsAssigned(long nextProducerId) implements CoordinatorRecord {
        @Override
        public String key() {
            return "producer-ids";
        }
    }

    /** A coordinator started with a new, higher epoch. */
    record CoordinatorStarted(int coordinatorEpoch) implements CoordinatorRecord {
        @Override
        public String key() {
            return "coordinator-epoch";
        }
    }
}
