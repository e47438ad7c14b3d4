package io.streamwright.log.embedded.coordinator;

import io.streamwright.log.embedded.coordinator.CoordinatorRecord.IdUpdated;
import io.streamwright.log.embedded.protocol.Decision;
import io.streamwright.log.embedded.protocol.TransactionEnd;
import io.streamwright.log.embedded.protocol.WriteMarkers;
import java.util.List;

/**
 * Builds the coordinator's state changes for a commit or abort: a PREPARE record and end markers for the transaction's
 * partitions and groups, or immediate completion if it has none.
 */
final class Endings {
    private Endings() {}

    static <O> Decision<CoordinatorRecord, O> end(
            CoordinatorState state,
            TransactionMetadata metadata,
            TransactionEnd end,
            EndedTransaction.Cause cause,
            long nowMs,
            O outcome) {
        TransactionMetadata prepared = metadata.prepared(end, cause, nowMs);
        if (prepared.participants().unacknowledged().isEmpty()) {
            TransactionMetadata complete = prepared.progressed(prepared.participants(), nowMs);
            return Decision.write(List.of(new IdUpdated(prepared), new IdUpdated(complete)), outcome);
        }
        WriteMarkers markers = new WriteMarkers(
                prepared.marker(state.coordinatorEpoch()),
                List.copyOf(prepared.participants().unacknowledged()));
        return new Decision<>(List.of(new IdUpdated(prepared)), List.of(markers), outcome);
    }
}
