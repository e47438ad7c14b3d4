package io.streamwright.log.simulated;

import io.streamwright.log.simulated.Transaction.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * The transaction coordinator. The transaction of an id is Ongoing until it is decided, then in PrepareCommit or
 * PrepareAbort until each partition has its marker or was skipped, and then complete.
 */
final class Coordinator {
    private final Timeline timeline;
    private final Network network;
    private final Map<String, Id> ids = new TreeMap<>();
    private final List<Consumer<Transaction>> commitListeners = new ArrayList<>();

    Coordinator(Timeline timeline, Network network) {
        this.timeline = timeline;
        this.network = network;
    }

    void beforeEachCommit(Consumer<Transaction> listener) {
        commitListeners.add(listener);
    }

    Set<String> transactionalIds() {
        return ids.keySet();
    }

    Optional<Id> find(String transactionalId) {
        return Optional.ofNullable(ids.get(transactionalId));
    }

    /**
     * Fences the last producer of an id, and forgets its transaction.
     *
     * @throws TimeoutException if a marker of that transaction cannot be written
     */
    Id open(String transactionalId, long timeoutMs) {
        Id id = ids.computeIfAbsent(transactionalId, Id::new);
        id.fenceIfOngoing();
        id.writeMarkers(Long.MAX_VALUE);
        if (id.isEnding()) {
            throw new TimeoutException(transactionalId + " still waits for markers in " + id.unmarked.keySet());
        }
        id.epoch++;
        id.last = null;
        id.timeoutMs = timeoutMs;
        return id;
    }

    /** Aborts the transactions that have timed out and writes the markers that are due. Returns whether there were any. */
    boolean step() {
        boolean worked = false;
        for (Id id : ids.values()) {
            if (id.isOngoing() && timeline.elapsedMs() > id.startMs + id.timeoutMs) {
                id.fence("times out");
            }
            worked |= id.writeMarkers(timeline.elapsedMs());
        }
        return worked;
    }

    boolean isIdle() {
        return ids.values().stream().allMatch(id -> !id.isOngoing() && !id.isEnding());
    }

    /** The state of one transactional id. */
    final class Id {
        private final String name;

        /** The partitions that wait for a marker, with the time at which it arrives. */
        private final Map<Partition, Long> unmarked = new LinkedHashMap<>();

        private int epoch;
        private long timeoutMs;
        private long startMs;

        /** Null if there has been none since the id was opened. */
        private Transaction last;

        private Id(String name) {
            this.name = name;
        }

        String name() {
            return name;
        }

        int epoch() {
            return epoch;
        }

        boolean hasTransaction() {
            return last != null;
        }

        boolean isEnding() {
            return !unmarked.isEmpty();
        }

        Set<Partition> unmarked() {
            return unmarked.keySet();
        }

        boolean isOngoing() {
            return last != null && last.outcome == Outcome.UNDECIDED;
        }

        /** Adds a partition to a transaction. Returns false, for CONCURRENT_TRANSACTIONS, while the last one is ending. */
        boolean add(int producerEpoch, Transaction transaction, Partition partition) {
            requireEpoch(producerEpoch);
            if (isEnding()) {
                return false;
            }
            if (last != transaction) {
                last = transaction;
                startMs = timeline.elapsedMs();
            }
            transaction.partitions.add(partition);
            return true;
        }

        /** Ends a transaction. The request may be repeated. */
        void end(int producerEpoch, Transaction transaction, Outcome outcome) {
            requireEpoch(producerEpoch);
            if (last == transaction && transaction.outcome != outcome) {
                decide(outcome);
            }
        }

        private void requireEpoch(int producerEpoch) {
            if (producerEpoch != epoch) {
                throw new ProducerFencedException(name + " has epoch " + epoch + ", not " + producerEpoch);
            }
        }

        private void decide(Outcome outcome) {
            if (!isOngoing()) {
                throw new AssertionError(last + " is " + last.outcome + ", and cannot become " + outcome);
            }
            if (outcome == Outcome.COMMITTED) {
                commitListeners.forEach(listener -> listener.accept(last));
            }
            last.outcome = outcome;
            boolean isSlow = network.latencyMs() > 0;
            for (Partition partition : last.partitions) {
                unmarked.put(partition, timeline.elapsedMs() + (isSlow ? network.slowLatencyMs() : 0));
            }
        }

        private void fence(String reason) {
            timeline.note(last + " " + reason);
            epoch++;
            decide(Outcome.ABORTED);
        }

        /** Aborts an ongoing transaction, and waits for the markers that can be written. */
        void fenceIfOngoing() {
            if (isOngoing()) {
                fence("is fenced");
                writeMarkers(Long.MAX_VALUE);
            }
        }

        /** Returns the partitions in which the last transaction is still open, although it is complete. */
        List<Partition> skipped() {
            return last == null || isOngoing() || isEnding()
                    ? List.of()
                    : last.partitions.stream()
                            .filter(partition -> partition.hasOpenTransaction(name))
                            .toList();
        }

        Set<Partition> ongoingPartitions() {
            return isOngoing() ? Set.copyOf(last.partitions) : Set.of();
        }

        void writeSkippedMarkers() {
            writeSkippedMarkers(any -> true);
        }

        void writeSkippedMarkers(Predicate<Partition> selected) {
            for (Partition partition : skipped()) {
                if (partition.isWritable() && selected.test(partition)) {
                    timeline.note(last + " gets its marker in " + partition);
                    partition.appendMarker(name, last.outcome);
                }
            }
        }

        boolean writeMarkers(long untilMs) {
            return isEnding()
                    && unmarked.entrySet().removeIf(due -> due.getValue() <= untilMs && writeMarker(due.getKey()));
        }

        private boolean writeMarker(Partition partition) {
            if (partition.isWritable()) {
                partition.appendMarker(name, last.outcome);
            } else if (partition.skipsMarkers()) {
                timeline.note(last + " is " + last.outcome + " without a marker in " + partition);
            }
            return partition.isWritable() || partition.skipsMarkers();
        }
    }
}
