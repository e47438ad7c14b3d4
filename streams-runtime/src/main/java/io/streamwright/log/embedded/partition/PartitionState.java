package io.streamwright.log.embedded.partition;

import io.streamwright.log.embedded.partition.PartitionRecord.ControlMarker;
import io.streamwright.log.embedded.partition.PartitionRecord.DataBatch;
import io.streamwright.log.embedded.partition.PartitionRecord.ProducersExpired;
import io.streamwright.log.embedded.partition.PartitionRecord.StartOffsetRaised;
import io.streamwright.log.embedded.protocol.Decision;
import io.streamwright.log.embedded.protocol.EndMarker;
import io.streamwright.log.embedded.protocol.MarkerOutcome;
import io.streamwright.log.embedded.protocol.ParticipantView;
import io.streamwright.log.embedded.protocol.PartitionId;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import io.streamwright.log.embedded.protocol.TransactionKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The state machine that validates a partition's appends and markers (KIP-98, KIP-890). It supports only transactional
 * producers.
 *
 * <p>Confined to one loop. The {@code decide} methods change nothing; only {@link #apply} does, in normal operation and
 * in recovery. A decision is valid until the next record is applied. All times come from the log's clock.
 *
 * <h2>Responses</h2>
 *
 * <ul>
 *   <li>An append with a lower epoch is fenced. While an older transaction of its producer is open here, it must be
 *       retried, so data never joins that transaction. With the sequence of a remembered batch, it succeeds without a
 *       write.
 *   <li>A marker is recorded if it names the open transaction. It is also recorded if nothing is known of the producer,
 *       because batches in flight must be rejected. For a transaction that has ended here, it succeeds without a write.
 *   <li>A marker is refused if it names a newer transaction than the open one. It is also refused if its coordinator
 *       epoch is lower than one that was seen; its sender has been replaced, and steps down.
 * </ul>
 */
public final class PartitionState {
    private final PartitionId id;
    private final NavigableMap<Long, ProducerState> producers = new TreeMap<>();
    /** The open transactions by producer id, in the order of their first offsets. */
    private final Map<Long, OpenTransaction> open = new LinkedHashMap<>();

    private AbortedIndex aborted;
    private long startOffset;
    private long endOffset;
    private int coordinatorEpoch;

    /** Restores a partition from a snapshot, which is {@link PartitionSnapshot#EMPTY} for a new one. */
    public PartitionState(PartitionId id, PartitionSnapshot snapshot) {
        this.id = id;
        this.aborted = AbortedIndex.of(snapshot.aborted());
        this.startOffset = snapshot.startOffset();
        this.endOffset = snapshot.endOffset();
        this.coordinatorEpoch = snapshot.coordinatorEpoch();
        snapshot.producers().forEach(producer -> producers.put(producer.producerId(), producer));
        snapshot.open().forEach(opened -> open.put(opened.transaction().producerId(), opened));
    }

    // ---- decisions

    /** Decides whether to append a batch. */
    public Decision<PartitionRecord, AppendOutcome> decideAppend(AppendRequest request, long nowMs) {
        ProducerIdentity writer = request.producer();
        ProducerState known = producers.get(writer.producerId());
        if (known != null && writer.epoch() < known.epoch()) {
            return Decision.reply(new AppendOutcome.Fenced(viewOf(writer.producerId())));
        }
        OpenTransaction opened = open.get(writer.producerId());
        if (opened != null && !opened.transaction().equals(writer.transaction())) {
            return Decision.reply(new AppendOutcome.OtherTransactionOpen(viewOf(writer.producerId())));
        }
        if (opened == null && !request.listed()) {
            return Decision.reply(new AppendOutcome.NotListed());
        }
        ProducerState current = known != null && writer.epoch() == known.epoch() ? known : null;
        int expectedSequence = current == null ? 0 : current.expectedSequence();
        if (request.baseSequence() == expectedSequence) {
            return Decision.write(
                    List.of(new DataBatch(endOffset, request.recordCount(), writer, request.baseSequence(), nowMs)),
                    new AppendOutcome.Appended(endOffset));
        }
        Optional<AppendOutcome> duplicate = current == null
                ? Optional.empty()
                : current.find(request).map(batch -> new AppendOutcome.Duplicate(batch.baseOffset()));
        return Decision.reply(duplicate.orElseGet(() -> new AppendOutcome.OutOfOrder(expectedSequence)));
    }

    /**
     * Decides whether to append a marker. It is appended even if the transaction has no data here, so that delayed
     * batches of that transaction are rejected.
     */
    public Decision<PartitionRecord, MarkerOutcome> decideMarker(EndMarker marker, long nowMs) {
        TransactionKey named = marker.transaction();
        if (marker.coordinatorEpoch() < coordinatorEpoch) {
            return Decision.reply(new MarkerOutcome.StaleCoordinator(viewOf(named.producerId())));
        }
        OpenTransaction opened = open.get(named.producerId());
        if (opened != null && opened.transaction().dataEpoch() < named.dataEpoch()) {
            return Decision.reply(new MarkerOutcome.OtherTransactionOpen(viewOf(named.producerId())));
        }
        ProducerState known = producers.get(named.producerId());
        boolean isOpen = opened != null && opened.transaction().equals(named);
        if (!isOpen && known != null && known.epoch() >= named.nextEpoch()) {
            return Decision.reply(new MarkerOutcome.AlreadyEnded());
        }
        return Decision.write(List.of(new ControlMarker(endOffset, marker, nowMs)), new MarkerOutcome.Ended());
    }

    /**
     * Decides to delete the records before an offset.
     *
     * @param beforeOffset the first offset to keep; capped at the last stable offset
     * @return a decision whose outcome is the resulting start offset
     */
    public Decision<PartitionRecord, Long> decideTrim(long beforeOffset) {
        long target = Math.min(beforeOffset, lastStableOffset());
        return target <= startOffset
                ? Decision.reply(startOffset)
                : Decision.write(List.of(new StartOffsetRaised(target)), target);
    }

    /**
     * Decides to expire producers with no open transaction and no batch or marker for {@code expiryMs}. Their delayed
     * requests are then rejected only by the coordinator, which verifies each new transaction. A last write time in the
     * future is reset to now.
     *
     * <p>With a remote coordinator, a verification from before the expiry must not be reused: the transaction may have
     * ended since, and would hang if reopened here.
     *
     * @return a decision whose outcome is the number of expired producers
     */
    public Decision<PartitionRecord, Integer> decideExpireProducers(long nowMs, long expiryMs) {
        List<Long> idle = new ArrayList<>();
        List<Long> fromTheFuture = new ArrayList<>();
        for (ProducerState producer : producers.values()) {
            if (producer.lastWriteMs() > nowMs) {
                fromTheFuture.add(producer.producerId());
            } else if (nowMs - producer.lastWriteMs() >= expiryMs && !open.containsKey(producer.producerId())) {
                idle.add(producer.producerId());
            }
        }
        return idle.isEmpty() && fromTheFuture.isEmpty()
                ? Decision.reply(0)
                : Decision.write(List.of(new ProducersExpired(idle, fromTheFuture, nowMs)), idle.size());
    }

    // ---- state

    /**
     * Updates the partition's in-memory state with a change that a {@code decide} method returned or that recovery read
     * from storage.
     *
     * @throws IllegalStateException if it contradicts earlier records, meaning a corrupt log; the state is unchanged
     */
    public void apply(PartitionRecord record) {
        switch (record) {
            case DataBatch batch -> applyData(batch);
            case ControlMarker marker -> applyMarker(marker);
            case StartOffsetRaised(long offset) -> applyStart(offset);
            case ProducersExpired(List<Long> expired, List<Long> fromTheFuture, long nowMs) -> {
                expired.forEach(producers::remove);
                fromTheFuture.forEach(
                        id -> producers.computeIfPresent(id, (_, producer) -> producer.lastWritten(nowMs)));
            }
        }
    }

    private void applyData(DataBatch batch) {
        ProducerIdentity writer = batch.producer();
        ProducerState known = producers.get(writer.producerId());
        OpenTransaction opened = open.get(writer.producerId());
        check(batch.baseOffset() == endOffset, batch);
        check(known == null || writer.epoch() >= known.epoch(), batch);
        check(opened == null || opened.transaction().equals(writer.transaction()), batch);
        producers.put(writer.producerId(), known == null ? ProducerState.first(batch) : known.with(batch));
        if (opened == null) {
            open.put(writer.producerId(), new OpenTransaction(writer.transaction(), batch.baseOffset()));
        }
        endOffset = batch.nextOffset();
    }

    private void applyMarker(ControlMarker control) {
        EndMarker marker = control.marker();
        TransactionKey named = marker.transaction();
        OpenTransaction opened = open.get(named.producerId());
        check(control.offset() == endOffset, control);
        check(marker.coordinatorEpoch() >= coordinatorEpoch, control);
        check(opened == null || opened.transaction().equals(named), control);
        if (opened != null) {
            open.remove(named.producerId());
            if (!marker.isCommit()) {
                aborted = aborted.with(new AbortedTransaction(named, opened.firstOffset(), control.offset()));
            }
        }
        ProducerState known = producers.getOrDefault(
                named.producerId(), new ProducerState(named.producerId(), 0, List.of(), control.appendedAtMs()));
        producers.put(named.producerId(), known.with(marker, control.appendedAtMs()));
        coordinatorEpoch = marker.coordinatorEpoch();
        endOffset = control.offset() + 1;
    }

    private void applyStart(long offset) {
        check(offset >= startOffset && offset <= lastStableOffset(), new StartOffsetRaised(offset));
        startOffset = offset;
        aborted = aborted.from(offset);
    }

    /**
     * Forgets the aborted transactions that ended before {@code cleanOffset}, after compaction has removed their
     * records. This does not affect how requests are validated.
     */
    public void forgetAbortedBefore(long cleanOffset) {
        aborted = aborted.from(cleanOffset);
    }

    private void check(boolean holds, PartitionRecord record) {
        if (!holds) {
            throw new IllegalStateException("partition " + id + " at endOffset=" + endOffset + " coordinatorEpoch="
                    + coordinatorEpoch + " open=" + open.values() + " cannot take " + record
                    + ": its records are not those that were written; restore the log from a copy");
        }
    }

    // ---- queries

    public PartitionId id() {
        return id;
    }

    /** Returns the log start offset. */
    public long startOffset() {
        return startOffset;
    }

    /** Returns the offset after the last batch, which is also the high watermark. */
    public long endOffset() {
        return endOffset;
    }

    /**
     * Returns where read-committed readers stop: the first offset of the oldest open transaction (KIP-98), or the end offset if
     * none is open. It never moves back.
     */
    public long lastStableOffset() {
        return open.isEmpty() ? endOffset : open.values().iterator().next().firstOffset();
    }

    /**
     * Returns whether the producer has an open transaction in this partition at this epoch, so that the coordinator
     * need not add the partition to it again.
     */
    public boolean isOpen(ProducerIdentity producer) {
        OpenTransaction opened = open.get(producer.producerId());
        return opened != null && opened.transaction().equals(producer.transaction());
    }

    /** Returns the open transactions in the order of their first offsets. */
    public List<OpenTransaction> openTransactions() {
        return List.copyOf(open.values());
    }

    /** Returns an immutable snapshot of the aborted transactions. */
    public AbortedIndex aborted() {
        return aborted;
    }

    public int coordinatorEpoch() {
        return coordinatorEpoch;
    }

    /** Returns the full state, which the constructor can restore. */
    public PartitionSnapshot snapshot() {
        return new PartitionSnapshot(
                startOffset,
                endOffset,
                coordinatorEpoch,
                List.copyOf(producers.values()),
                openTransactions(),
                aborted.all());
    }

    private ParticipantView viewOf(long producerId) {
        ProducerState known = producers.get(producerId);
        OpenTransaction opened = open.get(producerId);
        return new ParticipantView(
                known == null ? OptionalLong.empty() : OptionalLong.of(known.epoch()),
                opened == null
                        ? OptionalLong.empty()
                        : OptionalLong.of(opened.transaction().dataEpoch()),
                coordinatorEpoch);
    }
}
