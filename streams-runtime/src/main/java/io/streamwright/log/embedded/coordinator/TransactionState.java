package io.streamwright.log.embedded.coordinator;

import java.util.EnumSet;
import java.util.Set;

/** The state of a transactional id's latest transaction. Stored by name. */
public enum TransactionState {
    /**
     * A producer has initialized the transactional id but begun no transaction. Ends when a partition or group is
     * added, on a commit or abort request, or when the id expires.
     */
    EMPTY,
    /**
     * A transaction is open and may have written records or offsets. Ends on a commit or abort request, when a producer
     * initializes the transactional id, or at the timeout.
     */
    ONGOING,
    /**
     * The decision to commit is durable and end markers are being written. Ends when all partitions and groups have
     * acknowledged theirs.
     */
    PREPARE_COMMIT,
    /**
     * The decision to abort is durable and end markers are being written. Ends when all partitions and groups have
     * acknowledged theirs.
     */
    PREPARE_ABORT,
    /**
     * All partitions and groups of the transaction have acknowledged the commit marker. Ends when the transactional id
     * is used again or expires.
     */
    COMPLETE_COMMIT,
    /**
     * All partitions and groups of the transaction have acknowledged the abort marker. Ends when the transactional id
     * is used again or expires.
     */
    COMPLETE_ABORT,
    /** The transactional id has expired. This state is never stored, because the id is deleted instead. */
    DEAD;

    /** Returns the states that may follow. */
    public Set<TransactionState> successors() {
        return switch (this) {
            case EMPTY -> EnumSet.of(EMPTY, ONGOING, PREPARE_COMMIT, PREPARE_ABORT, DEAD);
            case COMPLETE_COMMIT -> EnumSet.of(COMPLETE_COMMIT, EMPTY, ONGOING, PREPARE_COMMIT, PREPARE_ABORT, DEAD);
            case COMPLETE_ABORT -> EnumSet.of(COMPLETE_ABORT, EMPTY, ONGOING, PREPARE_COMMIT, PREPARE_ABORT, DEAD);
            case ONGOING -> EnumSet.of(ONGOING, PREPARE_COMMIT, PREPARE_ABORT);
            case PREPARE_COMMIT -> EnumSet.of(PREPARE_COMMIT, COMPLETE_COMMIT);
            case PREPARE_ABORT -> EnumSet.of(PREPARE_ABORT, COMPLETE_ABORT);
            case DEAD -> EnumSet.noneOf(TransactionState.class);
        };
    }

    /**
     * Returns whether a commit or abort has started, but not all partitions and groups have acknowledged its end
     * marker.
     */
    public boolean isPrepared() {
        return this == PREPARE_COMMIT || this == PREPARE_ABORT;
    }
}
