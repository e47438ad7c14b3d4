package io.streamwright.log.embedded.simulation.check;

import static io.streamwright.log.embedded.simulation.check.Violation.unless;

import io.streamwright.log.embedded.coordinator.CoordinatorRecord;
import io.streamwright.log.embedded.coordinator.EndOutcome;
import io.streamwright.log.embedded.coordinator.EndedTransaction;
import io.streamwright.log.embedded.coordinator.Refusal;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import io.streamwright.log.embedded.protocol.TransactionEnd;
import io.streamwright.log.embedded.simulation.cluster.World;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * A retried commit or abort succeeds if it matches the decision, and is otherwise reported as fenced or timed out.
 * There are two exceptions: an expired id is unknown, and a client is fenced once a newer owner has ended a
 * transaction.
 */
final class S11RetryOfEndGetsItsResponse implements Checker {
    private final History history = new History();
    private final Map<String, Long> producerIds = new HashMap<>();
    private final Set<Long> forgotten = new HashSet<>();

    @Override
    public void coordinatorWrites(World world, CoordinatorRecord record, int leaderEpoch) {
        history.add(record);
        History.metadataOf(record)
                .ifPresent(metadata -> producerIds.put(
                        metadata.transactionalId(), metadata.producer().producerId()));
        if (record instanceof CoordinatorRecord.IdExpired expired) {
            forgotten.add(producerIds.get(expired.transactionalId()));
        }
    }

    @Override
    public void endResponseReceived(World world, ProducerIdentity producer, TransactionEnd end, EndOutcome outcome) {
        EndedTransaction decision = history.decision(producer);
        boolean wasGranted = outcome instanceof EndOutcome.Ended;
        boolean wasDecidedSo =
                decision != null && decision.end() == end && decision.cause() != EndedTransaction.Cause.TAKEOVER;
        unless(!wasGranted || wasDecidedSo, this, "%s %s: granted, and decided is %s", producer, end, decision);
        boolean isForgotten = outcome instanceof Refusal.UnknownIdentity && forgotten.contains(producer.producerId());
        if (outcome instanceof Refusal.TryLater) {
            return; // perhaps said before it was decided; that retries come to an end is checked elsewhere
        }
        boolean isLatest = world.durable().machines().coordinator().all().stream()
                .anyMatch(metadata -> metadata.producer().producerId() == producer.producerId()
                        && decision != null
                        && decision.equals(metadata.ended()));
        unless(
                wasGranted || isForgotten || !wasDecidedSo || !isLatest,
                this,
                "%s %s: given %s, and decided is %s",
                producer,
                end,
                outcome,
                decision);
    }
}
