package io.streamwright.log.embedded.partition;

import io.streamwright.log.embedded.partition.PartitionRecord.DataBatch;
import io.streamwright.log.embedded.protocol.EndMarker;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A partition's state for one producer.
 *
 * @param epoch the lowest epoch that may write
 * @param batches that epoch's last batches, oldest first, at most {@link #BATCHES_REMEMBERED}
 * @param lastWriteMs when its last batch or marker was appended
 */
public record ProducerState(long producerId, long epoch, List<RememberedBatch> batches, long lastWriteMs) {
    /** The number of batches that can be in flight and still be deduplicated on retry. */
    public static final int BATCHES_REMEMBERED = 5;

    public ProducerState {
        batches = List.copyOf(batches);
    }

    /** Metadata of a recent batch, for detecting duplicates. */
    public record RememberedBatch(int baseSequence, int recordCount, long baseOffset) {
        /** Returns the sequence number after the last record, wrapping around to 0. */
        int nextSequence() {
            return (int) (((long) baseSequence + recordCount) % (1L << 31));
        }
    }

    /** Returns a producer's state after its first batch. */
    static ProducerState first(DataBatch batch) {
        return new ProducerState(
                batch.producer().producerId(),
                batch.producer().epoch(),
                List.of(remember(batch)),
                batch.appendedAtMs());
    }

    private static RememberedBatch remember(DataBatch batch) {
        return new RememberedBatch(batch.baseSequence(), batch.recordCount(), batch.baseOffset());
    }

    /** Returns the state after a batch of this or a later epoch. */
    ProducerState with(DataBatch batch) {
        if (batch.producer().epoch() != epoch) {
            return first(batch);
        }
        List<RememberedBatch> next = new ArrayList<>(batches);
        if (next.size() == BATCHES_REMEMBERED) {
            next.remove(0);
        }
        next.add(remember(batch));
        return new ProducerState(producerId, epoch, next, Math.max(lastWriteMs, batch.appendedAtMs()));
    }

    /**
     * Returns the producer's state after a commit or abort marker, which fences the epoch that the transaction used.
     */
    ProducerState with(EndMarker marker, long appendedAtMs) {
        long nextEpoch = marker.transaction().nextEpoch();
        long writeMs = Math.max(lastWriteMs, appendedAtMs);
        return nextEpoch > epoch
                ? new ProducerState(producerId, nextEpoch, List.of(), writeMs)
                : new ProducerState(producerId, epoch, batches, writeMs);
    }

    /** Returns a copy with the given last write time. */
    ProducerState lastWritten(long atMs) {
        return new ProducerState(producerId, epoch, batches, atMs);
    }

    /** Returns the sequence with which the next batch of this epoch has to begin. */
    int expectedSequence() {
        return batches.isEmpty() ? 0 : batches.getLast().nextSequence();
    }

    /**
     * Returns the recent batch that the request duplicates, judging by sequence number and record count; empty if there
     * is none.
     */
    Optional<RememberedBatch> find(AppendRequest request) {
        return batches.stream()
                .filter(batch ->
                        batch.baseSequence() == request.baseSequence() && batch.recordCount() == request.recordCount())
                .findFirst();
    }
}
