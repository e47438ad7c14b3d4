package io.streamwright.log.embedded.coordinator;

import com.google.common.collect.Sets;
import io.streamwright.log.embedded.protocol.EndMarker;
import io.streamwright.log.embedded.protocol.Participant;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import io.streamwright.log.embedded.protocol.TransactionEnd;
import io.streamwright.log.embedded.protocol.TransactionKey;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The transaction coordinator's state for one transactional id.
 *
 * @param producer the current producer id and epoch; the epoch is bumped as soon as a commit or abort starts
 * @param ownerSinceEpoch the first epoch of the producer that now holds the transactional id; all later epochs were
 *     also assigned to it
 * @param timeoutMs the transaction timeout
 * @param state the state of the latest transaction
 * @param participants the partitions and groups that need its end marker
 * @param ended the last commit or abort; null if there was none
 * @param sinceMs the start of the ongoing transaction, otherwise the id's last use; reset if the clock moves back past
 *     it
 */
public record TransactionMetadata(
        String transactionalId,
        ProducerIdentity producer,
        long ownerSinceEpoch,
        long timeoutMs,
        TransactionState state,
        Participants participants,
        @Nullable EndedTransaction ended,
        long sinceMs) {

    public TransactionMetadata {
        if (state.isPrepared() && (ended == null || ended.dataEpoch() + 1 != producer.epoch())) {
            throw new IllegalArgumentException("transactional id " + transactionalId + " is prepared as " + producer
                    + " without its decision: " + ended);
        }
    }

    /**
     * The partitions and consumer groups that a transaction writes to.
     *
     * @param all all that were added, except deleted partitions
     * @param unacknowledged those that have not acknowledged the end marker
     */
    public record Participants(Set<Participant> all, Set<Participant> unacknowledged) {
        public static final Participants NONE = new Participants(Set.of(), Set.of());

        public Participants {
            all = Collections.unmodifiableSet(new LinkedHashSet<>(all));
            unacknowledged = Collections.unmodifiableSet(new LinkedHashSet<>(unacknowledged));
        }

        Participants with(Set<Participant> added) {
            Set<Participant> next = Sets.union(all, added);
            return new Participants(next, next);
        }

        Participants acknowledgedBy(Set<Participant> acknowledged) {
            return new Participants(all, Sets.difference(unacknowledged, acknowledged));
        }

        Participants without(Participant deleted) {
            Set<Participant> gone = Set.of(deleted);
            return new Participants(Sets.difference(all, gone), Sets.difference(unacknowledged, gone));
        }
    }

    /** Returns when the ongoing transaction is to be aborted. */
    long deadlineMs() {
        return sinceMs + timeoutMs;
    }

    /**
     * Returns the metadata after a producer has initialized the transactional id and received {@code identity}, with no
     * transaction open.
     *
     * @param ownerSince the first epoch that was assigned to that producer
     */
    TransactionMetadata opened(ProducerIdentity identity, long ownerSince, long newTimeoutMs, long nowMs) {
        return new TransactionMetadata(
                transactionalId,
                identity,
                ownerSince,
                newTimeoutMs,
                TransactionState.EMPTY,
                Participants.NONE,
                ended,
                nowMs);
    }

    /** Returns a copy with partitions or groups added to the transaction, which begins if none is ongoing. */
    TransactionMetadata joinedBy(Set<Participant> added, long nowMs) {
        boolean begins = state != TransactionState.ONGOING;
        Participants before = begins ? Participants.NONE : participants;
        return with(TransactionState.ONGOING, before.with(added), begins ? nowMs : sinceMs);
    }

    /**
     * Returns a copy in state {@code PREPARE_COMMIT} or {@code PREPARE_ABORT}, according to {@code end}, with the
     * producer epoch bumped.
     */
    TransactionMetadata prepared(TransactionEnd end, EndedTransaction.Cause cause, long nowMs) {
        ProducerIdentity next = producer.next();
        return new TransactionMetadata(
                transactionalId,
                next,
                cause == EndedTransaction.Cause.TAKEOVER ? next.epoch() : ownerSinceEpoch,
                timeoutMs,
                end == TransactionEnd.COMMIT ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT,
                state == TransactionState.ONGOING ? participants : Participants.NONE,
                new EndedTransaction(producer.epoch(), end, cause),
                nowMs);
    }

    /**
     * Returns a copy with {@code rest} as the partitions and groups of the committing or aborting transaction. The
     * transaction is complete if all of them have acknowledged the end marker.
     */
    TransactionMetadata progressed(Participants rest, long nowMs) {
        if (!rest.unacknowledged().isEmpty()) {
            return with(state, rest, sinceMs);
        }
        TransactionState complete = state == TransactionState.PREPARE_COMMIT
                ? TransactionState.COMPLETE_COMMIT
                : TransactionState.COMPLETE_ABORT;
        return with(complete, Participants.NONE, nowMs);
    }

    /**
     * Returns a copy in which the ongoing transaction has only the partitions and groups in {@code rest}, after one was
     * deleted.
     */
    TransactionMetadata reduced(Participants rest) {
        return with(state, rest, sinceMs);
    }

    /**
     * Returns whether the clock has moved back before the transaction's start or the id's last use, which would delay
     * timeouts.
     */
    boolean isFromTheFuture(long nowMs) {
        return sinceMs > nowMs;
    }

    /** Returns a copy whose transaction timeout or idle time counts from {@code nowMs}. */
    TransactionMetadata agingFrom(long nowMs) {
        return with(state, participants, nowMs);
    }

    private TransactionMetadata with(TransactionState newState, Participants newParticipants, long newSinceMs) {
        return new TransactionMetadata(
                transactionalId, producer, ownerSinceEpoch, timeoutMs, newState, newParticipants, ended, newSinceMs);
    }

    /** Returns the end marker for the transaction that is being committed or aborted. */
    EndMarker marker(int coordinatorEpoch) {
        EndedTransaction decided = decision();
        return new EndMarker(preparedTransaction(), decided.end(), coordinatorEpoch);
    }

    /** Returns the producer id and epoch on the records of the transaction that is being committed or aborted. */
    TransactionKey preparedTransaction() {
        return new TransactionKey(producer.producerId(), decision().dataEpoch());
    }

    private EndedTransaction decision() {
        EndedTransaction decided = ended;
        if (decided == null || !state.isPrepared()) {
            throw new IllegalStateException(
                    "transactional id " + transactionalId + " has no decided transaction in " + state);
        }
        return decided;
    }
}
