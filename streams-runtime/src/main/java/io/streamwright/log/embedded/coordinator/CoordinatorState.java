package io.streamwright.log.embedded.coordinator;

import io.streamwright.log.embedded.coordinator.CoordinatorRecord.CoordinatorStarted;
import io.streamwright.log.embedded.coordinator.CoordinatorRecord.IdExpired;
import io.streamwright.log.embedded.coordinator.CoordinatorRecord.IdUpdated;
import io.streamwright.log.embedded.coordinator.CoordinatorRecord.ProducerIdsAssigned;
import io.streamwright.log.embedded.protocol.Decision;
import io.streamwright.log.embedded.protocol.TransactionEnd;
import io.streamwright.log.embedded.protocol.WriteMarkers;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's in-memory state, built from its records.
 *
 * <p>Confined to the coordinator's loop. Only {@link #apply} changes it.
 */
final class CoordinatorState {
    private final NavigableMap<String, TransactionMetadata> byId = new TreeMap<>();
    private final Map<Long, String> idByProducer = new HashMap<>();
    /**
     * The transactional ids with an ongoing transaction, kept separately so that timeout checks need not scan idle ids.
     * {@code prepared} serves the same purpose for resending end markers.
     */
    private final Set<String> ongoing = new LinkedHashSet<>();

    private final Set<String> prepared = new LinkedHashSet<>();
    private long nextProducerId;
    private int coordinatorEpoch;

    void apply(CoordinatorRecord record) {
        switch (record) {
            case IdUpdated(TransactionMetadata metadata) -> applyUpdate(metadata);
            case IdExpired(String id) -> applyExpiry(id);
            case ProducerIdsAssigned(long nextId) -> {
                check(nextId > nextProducerId, "nextProducerId=" + nextProducerId, record);
                nextProducerId = nextId;
            }
            case CoordinatorStarted(int epoch) -> {
                check(epoch > coordinatorEpoch, "coordinatorEpoch=" + coordinatorEpoch, record);
                coordinatorEpoch = epoch;
            }
        }
    }

    private void applyUpdate(TransactionMetadata next) {
        String id = next.transactionalId();
        TransactionMetadata before = byId.get(id);
        if (before != null) {
            boolean sameProducer =
                    before.producer().producerId() == next.producer().producerId();
            boolean epochKept = next.producer().epoch() >= before.producer().epoch();
            boolean mayMove = before.state().successors().contains(next.state());
            check(sameProducer && epochKept && mayMove, before, next);
        }
        byId.put(id, next);
        idByProducer.put(next.producer().producerId(), id);
        place(ongoing, id, next.state() == TransactionState.ONGOING);
        place(prepared, id, next.state().isPrepared());
    }

    private static void place(Set<String> ids, String id, boolean belongs) {
        if (belongs) {
            ids.add(id);
        } else {
            ids.remove(id);
        }
    }

    private void applyExpiry(String id) {
        TransactionMetadata before = byId.get(id);
        if (before != null) {
            check(before.state().successors().contains(TransactionState.DEAD), before, TransactionState.DEAD);
            byId.remove(id);
            idByProducer.remove(before.producer().producerId());
        }
    }

    private static void check(boolean holds, Object before, Object next) {
        if (!holds) {
            throw new IllegalStateException("the transaction log cannot go from " + before + " to " + next
                    + ": its records are not those that were written; restore the log from a copy");
        }
    }

    @Nullable
    TransactionMetadata byId(String transactionalId) {
        return byId.get(transactionalId);
    }

    @Nullable
    TransactionMetadata byProducer(long producerId) {
        String id = idByProducer.get(producerId);
        return id == null ? null : byId.get(id);
    }

    Collection<TransactionMetadata> all() {
        return List.copyOf(byId.values());
    }

    List<TransactionMetadata> ongoing() {
        return ongoing.stream().map(this::existing).toList();
    }

    List<TransactionMetadata> prepared() {
        return prepared.stream().map(this::existing).toList();
    }

    private TransactionMetadata existing(String id) {
        TransactionMetadata metadata = byId.get(id);
        if (metadata == null) {
            throw new IllegalStateException("transactional id " + id + " has a transaction and no metadata");
        }
        return metadata;
    }

    /**
     * Returns the end marker of each committing or aborting transaction, with the partitions and groups that have not
     * acknowledged it.
     *
     * @param withEpoch the coordinator epoch to put into the markers
     */
    List<WriteMarkers> undelivered(int withEpoch) {
        return prepared().stream()
                .map(metadata -> markersOf(metadata, withEpoch))
                .toList();
    }

    /**
     * Returns the changes for a commit or abort, without making them: a PREPARE record and end markers for the
     * transaction's partitions and groups, or immediate completion if it has none.
     */
    <O> Decision<CoordinatorRecord, O> ending(
            TransactionMetadata metadata, TransactionEnd end, EndedTransaction.Cause cause, long nowMs, O outcome) {
        TransactionMetadata prepared = metadata.prepared(end, cause, nowMs);
        if (prepared.participants().unacknowledged().isEmpty()) {
            TransactionMetadata complete = prepared.progressed(prepared.participants(), nowMs);
            return Decision.write(List.of(new IdUpdated(prepared), new IdUpdated(complete)), outcome);
        }
        return new Decision<>(
                List.of(new IdUpdated(prepared)), List.of(markersOf(prepared, coordinatorEpoch)), outcome);
    }

    private static WriteMarkers markersOf(TransactionMetadata prepared, int epoch) {
        return new WriteMarkers(
                prepared.marker(epoch), List.copyOf(prepared.participants().unacknowledged()));
    }

    long nextProducerId() {
        return nextProducerId;
    }

    int coordinatorEpoch() {
        return coordinatorEpoch;
    }
}
