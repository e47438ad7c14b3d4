package io.streamwright.log.embedded.coordinator;

import io.streamwright.log.embedded.coordinator.CoordinatorRecord.CoordinatorStarted;
import io.streamwright.log.embedded.coordinator.CoordinatorRecord.IdExpired;
import io.streamwright.log.embedded.coordinator.CoordinatorRecord.IdUpdated;
import io.streamwright.log.embedded.protocol.Decision;
import io.streamwright.log.embedded.protocol.Participant;
import io.streamwright.log.embedded.protocol.ParticipantView;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import io.streamwright.log.embedded.protocol.TransactionEnd;
import io.streamwright.log.embedded.protocol.TransactionKey;
import io.streamwright.log.embedded.protocol.WriteMarkers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The state machine that drives every transaction of the embedded log to completion (KIP-98, KIP-890).
 *
 * <p>A committing or aborting transaction is kept until each of its partitions and groups has acknowledged the end
 * marker, despite rejections, failovers or unreachable partitions. {@link #undeliveredMarkers} therefore always lists
 * all outstanding markers.
 *
 * <p>Confined to the log's event loop. The {@code decide} methods only return state changes; {@link #apply} makes them,
 * in normal operation and in recovery. Call {@link #decideStart} first after recovery. All times come from the log's
 * clock.
 *
 * <h2>Responses</h2>
 *
 * <ul>
 *   <li>An init of an unknown id gets a new producer id and epoch 0. Otherwise it raises the epoch, which fences
 *       earlier producers. It must be retried in PREPARE, and in ONGOING, where it aborts the open transaction.
 *   <li>An init with an identity (KIP-360) is fenced if another producer has since taken the id. If the owner sends an
 *       earlier identity, a reply was lost, so it gets its current one back.
 *   <li>With the current epoch, a participant is listed and an end is decided. In PREPARE, both must be retried.
 *   <li>A lower epoch is fenced, with two exceptions. An end that repeats its transaction's decision succeeds. And if
 *       the timeout has aborted the transaction, the id's owner is told that it timed out. That error is abortable
 *       (KAFKA-20785): the client aborts, gets its next identity, and continues.
 *   <li>A higher epoch counts as an unknown producer.
 * </ul>
 */
public final class TransactionCoordinator {
    private final CoordinatorLimits limits;
    private final CoordinatorState state = new CoordinatorState();
    private final OwnershipRules ownership;

    /** Creates an empty coordinator. Apply the stored records, then start it. */
    public TransactionCoordinator(CoordinatorLimits limits) {
        this.limits = limits;
        this.ownership = new OwnershipRules(state, limits);
    }

    /**
     * Updates the in-memory state with a change that a {@code decide} method returned or that recovery read from
     * storage.
     *
     * @throws IllegalStateException if it contradicts earlier records, meaning a corrupt log; the state is unchanged
     */
    public void apply(CoordinatorRecord record) {
        state.apply(record);
    }

    /**
     * Returns the changes that start this coordinator: a higher coordinator epoch, and all unacknowledged end markers
     * to resend.
     *
     * @return a decision whose outcome is the new coordinator epoch
     */
    public Decision<CoordinatorRecord, Integer> decideStart() {
        int epoch = state.coordinatorEpoch() + 1;
        return new Decision<>(List.of(new CoordinatorStarted(epoch)), state.undelivered(epoch), epoch);
    }

    /**
     * Returns the state changes and response for a request like Kafka's InitProducerId. An ongoing transaction is
     * aborted first, and the client must retry.
     */
    public Decision<CoordinatorRecord, InitOutcome> decideInit(InitRequest request, long nowMs) {
        return ownership.decideInit(request, nowMs);
    }

    /** Decides to add partitions or groups to the producer's transaction, beginning it if necessary. */
    public Decision<CoordinatorRecord, AddOutcome> decideAdd(
            ProducerIdentity producer, Set<Participant> participants, long nowMs) {
        TransactionMetadata metadata = state.byProducer(producer.producerId());
        if (metadata == null || producer.epoch() > metadata.producer().epoch()) {
            return Decision.reply(new Refusal.UnknownIdentity(producer));
        }
        if (producer.epoch() < metadata.producer().epoch()) {
            return Decision.reply(refusalOfOldEpoch(metadata, producer));
        }
        if (metadata.state().isPrepared()) {
            return Decision.reply(new Refusal.TryLater(metadata.state()));
        }
        boolean isListed = metadata.state() == TransactionState.ONGOING
                && metadata.participants().all().containsAll(participants);
        return isListed
                ? Decision.reply(new AddOutcome.Listed())
                : Decision.write(
                        List.of(new IdUpdated(metadata.joinedBy(participants, nowMs))), new AddOutcome.Listed());
    }

    private static Refusal refusalOfOldEpoch(TransactionMetadata metadata, ProducerIdentity producer) {
        return hasTimedOut(metadata, producer)
                ? new Refusal.TimedOut(metadata.producer())
                : new Refusal.Fenced(metadata.producer());
    }

    /**
     * Returns whether the transaction of {@code producer} was aborted at its timeout, and no other producer has taken
     * over the transactional id since.
     */
    private static boolean hasTimedOut(TransactionMetadata metadata, ProducerIdentity producer) {
        EndedTransaction ended = metadata.ended();
        return ended != null
                && ended.dataEpoch() == producer.epoch()
                && ended.cause() == EndedTransaction.Cause.TIMEOUT
                && producer.epoch() >= metadata.ownerSinceEpoch();
    }

    /**
     * Returns the state changes and end markers that commit or abort the producer's transaction. The producer epoch is
     * bumped even for an empty transaction, or a delayed duplicate request would end the next one. Clients skip this
     * request if they wrote nothing.
     */
    public Decision<CoordinatorRecord, EndOutcome> decideEnd(
            ProducerIdentity producer, TransactionEnd end, long nowMs) {
        TransactionMetadata metadata = state.byProducer(producer.producerId());
        if (metadata == null || producer.epoch() > metadata.producer().epoch()) {
            return Decision.reply(new Refusal.UnknownIdentity(producer));
        }
        if (producer.epoch() < metadata.producer().epoch()) {
            return Decision.reply(respondToLateEnd(metadata, producer, end));
        }
        if (metadata.state().isPrepared()) {
            return Decision.reply(new Refusal.TryLater(metadata.state()));
        }
        return state.ending(metadata, end, EndedTransaction.Cause.OWNER, nowMs, new EndOutcome.Ended(producer.next()));
    }

    /**
     * Responds to a commit or abort request with an old producer epoch. It succeeds only if that transaction was the
     * last to end and ended as requested.
     */
    private static EndOutcome respondToLateEnd(
            TransactionMetadata metadata, ProducerIdentity producer, TransactionEnd end) {
        EndedTransaction ended = metadata.ended();
        if (ended != null
                && ended.dataEpoch() == producer.epoch()
                && ended.end() == end
                && ended.cause() != EndedTransaction.Cause.TAKEOVER) {
            return new EndOutcome.Ended(producer.next());
        }
        return refusalOfOldEpoch(metadata, producer);
    }

    /**
     * Returns the state changes for partitions or groups that have durably stored a transaction's end marker. The last
     * such acknowledgement completes the transaction; duplicates and unknown participants are ignored.
     */
    public Decision<CoordinatorRecord, AcknowledgeOutcome> decideAcknowledged(
            TransactionKey transaction, Collection<? extends Participant> participants, long nowMs) {
        TransactionMetadata metadata = state.byProducer(transaction.producerId());
        if (metadata == null || !isPrepared(metadata, transaction)) {
            return Decision.reply(AcknowledgeOutcome.NOT_PENDING);
        }
        TransactionMetadata next =
                metadata.progressed(metadata.participants().acknowledgedBy(new LinkedHashSet<>(participants)), nowMs);
        AcknowledgeOutcome outcome =
                next.state().isPrepared() ? AcknowledgeOutcome.PENDING : AcknowledgeOutcome.COMPLETED;
        return next.equals(metadata) ? Decision.reply(outcome) : Decision.write(List.of(new IdUpdated(next)), outcome);
    }

    private static boolean isPrepared(TransactionMetadata metadata, TransactionKey transaction) {
        return metadata.state().isPrepared() && metadata.preparedTransaction().equals(transaction);
    }

    /**
     * Returns how to proceed after a partition or group rejected an end marker. The state is unchanged: markers are
     * resent until acknowledged.
     *
     * @param view the producer and coordinator epochs reported with the rejection
     */
    public AcknowledgeOutcome afterRefusal(TransactionKey transaction, ParticipantView view) {
        if (view.coordinatorEpoch() > state.coordinatorEpoch()) {
            return AcknowledgeOutcome.STEP_DOWN;
        }
        TransactionMetadata metadata = state.byProducer(transaction.producerId());
        return metadata != null && isPrepared(metadata, transaction)
                ? AcknowledgeOutcome.PENDING
                : AcknowledgeOutcome.NOT_PENDING;
    }

    /**
     * Returns the state changes that remove a deleted partition or group from all transactions. Call it only once the
     * topic id has been removed from the topic list, never for a partition that is merely unreachable. Idempotent.
     *
     * @return a decision whose outcome lists the transactions that this completes
     */
    public Decision<CoordinatorRecord, List<TransactionKey>> decideDeleted(Participant participant, long nowMs) {
        List<CoordinatorRecord> records = new ArrayList<>();
        List<TransactionKey> completed = new ArrayList<>();
        Stream.concat(state.ongoing().stream(), state.prepared().stream())
                .filter(metadata -> metadata.participants().all().contains(participant))
                .forEach(metadata -> {
                    TransactionMetadata.Participants rest =
                            metadata.participants().without(participant);
                    if (!metadata.state().isPrepared()) {
                        records.add(new IdUpdated(metadata.reduced(rest)));
                        return;
                    }
                    TransactionMetadata next = metadata.progressed(rest, nowMs);
                    records.add(new IdUpdated(next));
                    if (!next.state().isPrepared()) {
                        completed.add(metadata.preparedTransaction());
                    }
                });
        return Decision.write(records, completed);
    }

    /**
     * Decides to abort all timed-out transactions. A start time in the future is reset to now, so that setting the
     * clock back delays the abort by at most one timeout.
     *
     * @return a decision whose outcome lists the aborted transactions
     */
    public Decision<CoordinatorRecord, List<TransactionKey>> decideTimeouts(long nowMs) {
        List<CoordinatorRecord> records = new ArrayList<>();
        List<WriteMarkers> effects = new ArrayList<>();
        List<TransactionKey> aborted = new ArrayList<>();
        for (TransactionMetadata metadata : state.ongoing()) {
            if (metadata.isFromTheFuture(nowMs)) {
                records.add(new IdUpdated(metadata.agingFrom(nowMs)));
            } else if (nowMs >= metadata.deadlineMs()) {
                TransactionKey transaction = metadata.producer().transaction();
                Decision<CoordinatorRecord, TransactionKey> ending = state.ending(
                        metadata, TransactionEnd.ABORT, EndedTransaction.Cause.TIMEOUT, nowMs, transaction);
                records.addAll(ending.records());
                effects.addAll(ending.effects());
                aborted.add(ending.outcome());
            }
        }
        return new Decision<>(records, effects, aborted);
    }

    /**
     * Decides to expire idle transactional ids. A last-use time in the future, after the clock was set back, is reset
     * to now.
     *
     * @return a decision whose outcome lists the expired ids
     */
    public Decision<CoordinatorRecord, List<String>> decideExpireIds(long nowMs) {
        List<CoordinatorRecord> records = new ArrayList<>();
        List<String> expired = new ArrayList<>();
        for (TransactionMetadata metadata : state.all()) {
            if (!metadata.state().successors().contains(TransactionState.DEAD)) {
                continue;
            }
            if (metadata.isFromTheFuture(nowMs)) {
                records.add(new IdUpdated(metadata.agingFrom(nowMs)));
            } else if (nowMs - metadata.sinceMs() >= limits.idExpiryMs()) {
                records.add(new IdExpired(metadata.transactionalId()));
                expired.add(metadata.transactionalId());
            }
        }
        return Decision.write(records, expired);
    }

    /**
     * Returns the end markers to resend: one for each committing or aborting transaction, with the partitions and
     * groups that have not acknowledged it.
     */
    public List<WriteMarkers> undeliveredMarkers() {
        return state.undelivered(state.coordinatorEpoch());
    }

    public Optional<TransactionMetadata> find(String transactionalId) {
        return Optional.ofNullable(state.byId(transactionalId));
    }

    /** Returns the metadata of all transactional ids, sorted by id. */
    public Collection<TransactionMetadata> all() {
        return state.all();
    }

    public int coordinatorEpoch() {
        return state.coordinatorEpoch();
    }

    /** Returns the lowest unassigned producer id. */
    public long nextProducerId() {
        return state.nextProducerId();
    }
}
