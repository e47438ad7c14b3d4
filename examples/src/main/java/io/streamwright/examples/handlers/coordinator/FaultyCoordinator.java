package io.streamwright.examples.handlers.coordinator;

import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.embedded.EmbeddedLog;
import io.streamwright.log.embedded.EmbeddedLogSettings;
import io.streamwright.log.embedded.coordinator.CoordinatorRecord;
import io.streamwright.log.embedded.coordinator.CoordinatorRecordCodec;
import io.streamwright.log.embedded.coordinator.TransactionMetadata;
import io.streamwright.log.embedded.execution.FaultPoints;
import io.streamwright.log.embedded.execution.WriteSteps;
import io.streamwright.log.embedded.protocol.EndMarker;
import io.streamwright.log.embedded.protocol.MarkerOutcome;
import io.streamwright.log.embedded.storage.LogStorage;
import io.streamwright.log.embedded.storage.MemoryLogStorage;
import io.streamwright.log.embedded.storage.StateTable;
import io.streamwright.loop.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;

/** Provides an in-memory log whose coordinator can meet a {@link MarkerFault}. Thread-safe. */
public final class FaultyCoordinator implements LogProvider, AutoCloseable {
    public static final String ADDRESS = "memory:handlers";

    private final LogStorage storage = new MemoryLogStorage("handlers");
    private final EmbeddedLog log;

    // Volatile: set by the job's thread, read and reset by the log's.
    private volatile FaultPoints armed = FaultPoints.NONE;

    public FaultyCoordinator() {
        FaultPoints hook = new FaultPoints() {
            @Override
            public void reached(FaultPoint point) {
                armed.reached(point);
            }

            @Override
            public boolean losesResponse(EndMarker marker, MarkerOutcome response) {
                return armed.losesResponse(marker, response);
            }
        };
        // By default a commit is one atomic write. Here each stage is stored by itself, as on a cluster.
        log = EmbeddedLog.start(
                storage, EmbeddedLogSettings.DEFAULT.with(WriteSteps.ONE_BY_ONE).with(hook), Clock.system());
    }

    @Override
    public EngineLog open(String address, Map<String, ?> config) {
        return log.client();
    }

    /** Injects a fault into the next transaction of an open producer. The future completes when that transaction has. */
    public CompletableFuture<Completion> inject(MarkerFault fault, String transactionalId) {
        var injection = new Injection(fault, transactionalId);
        armed = injection;
        return injection.completion;
    }

    @Override
    public void close() {
        log.close();
    }

    /** The end markers of a transaction in order, and the state that the coordinator has stored after them. */
    public record Completion(List<Delivery> deliveries, String state) {
        public Completion {
            deliveries = List.copyOf(deliveries);
        }
    }

    /**
     * An end marker that has reached a partition or consumer group.
     *
     * @param state the transaction's stored state at that time
     * @param isDuplicate whether the recipient acknowledged the marker without writing it again
     */
    public record Delivery(String state, int coordinatorEpoch, boolean isDuplicate) {}

    /** Follows one transaction through its fault. Confined to the log's thread. */
    private final class Injection implements FaultPoints {
        private final MarkerFault fault;
        private final String transactionalId;
        private final List<Delivery> deliveries = new ArrayList<>();
        private final CompletableFuture<Completion> completion = new CompletableFuture<>();
        private boolean hasRestarted;

        Injection(MarkerFault fault, String transactionalId) {
            this.fault = fault;
            this.transactionalId = transactionalId;
        }

        @Override
        public boolean losesResponse(EndMarker marker, MarkerOutcome response) {
            TransactionMetadata transaction = stored();
            if (marker.transaction().producerId() != transaction.producer().producerId()) {
                return false;
            }
            deliveries.add(new Delivery(
                    transaction.state().name(),
                    marker.coordinatorEpoch(),
                    response instanceof MarkerOutcome.AlreadyEnded));
            return fault == MarkerFault.LOST_RESPONSE && deliveries.size() == 1;
        }

        private TransactionMetadata stored() {
            Map<String, TransactionMetadata> transactions = new HashMap<>();
            storage.forEach(StateTable.TRANSACTIONS, (_, value) -> {
                if (CoordinatorRecordCodec.decode(value) instanceof CoordinatorRecord.IdUpdated update) {
                    transactions.put(update.metadata().transactionalId(), update.metadata());
                }
            });
            return Objects.requireNonNull(transactions.get(transactionalId), transactionalId);
        }

        @Override
        public void reached(FaultPoint point) {
            if (deliveries.isEmpty()) {
                return;
            }
            if (point == FaultPoint.BEFORE_COMPLETE && fault == MarkerFault.RESTART && !hasRestarted) {
                hasRestarted = true;
                // The log drops all that it has in memory, and starts a new coordinator from storage.
                throw new CoordinatorNotAvailableException("the coordinator restarts");
            }
            if (point == FaultPoint.AFTER_COMPLETE) {
                armed = FaultPoints.NONE;
                completion.complete(new Completion(deliveries, stored().state().name()));
            }
        }
    }
}
