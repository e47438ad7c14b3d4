package io.streamwright.log.embedded.read;

import io.streamwright.log.LogRecord;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.embedded.batch.RecordBatch;
import io.streamwright.log.embedded.storage.LogStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** A reader's position in one partition. Confined to the reader, except for {@link #wake} and {@link #isBefore}. */
final class PartitionCursor {
    private static final long NO_POSITION = -1;

    private final TopicPartition partition;
    private final PartitionView view;
    private final ReaderSignal signal;
    // Volatile: the cleaner keeps the tombstones from this position on.
    private volatile long position = NO_POSITION;
    private boolean paused;

    PartitionCursor(TopicPartition partition, PartitionView view, ReaderSignal signal) {
        this.partition = partition;
        this.view = view;
        this.signal = signal;
    }

    void wake() {
        signal.raise();
    }

    boolean isBefore(long offset) {
        return position < offset;
    }

    PartitionView view() {
        return view;
    }

    void seek(long offset) {
        position = offset;
    }

    long position() {
        if (position == NO_POSITION) {
            throw new IllegalStateException(
                    "partition " + partition + " was assigned but not given a position: seek first");
        }
        return position;
    }

    void pause(boolean pause) {
        paused = pause;
    }

    OptionalLong lag() {
        return position == NO_POSITION
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(0, view.visible().stableOffset() - position));
    }

    /**
     * Adds committed records from the current position to {@code target} until {@code budget} is used up, and advances
     * the position.
     *
     * @throws OffsetOutOfRangeException if the position is outside the log; it is left unchanged
     */
    void fetch(LogStorage storage, FetchBudget budget, List<FetchedRecords> target) {
        if (paused) {
            return;
        }
        if (view.isDeleted()) {
            throw deleted();
        }
        long start = position();
        PartitionVisibility visible = view.visible();
        if (!visible.holds(start)) {
            throw outOfRange(visible);
        }
        if (start >= visible.stableOffset()) {
            return;
        }
        List<LogRecord> records = new ArrayList<>();
        try {
            readCached(visible, budget, records);
            if (position == start) {
                readStored(storage, visible, budget, records);
            }
        } catch (KafkaException failure) {
            // Return any records read so far; the next fetch then throws the failure.
            if (position == start) {
                throw failure;
            }
        }
        if (position > start) {
            target.add(new FetchedRecords(partition, records, position));
        }
    }

    private void readCached(PartitionVisibility visible, FetchBudget budget, List<LogRecord> records) {
        while (position < visible.stableOffset() && !budget.isSpent()) {
            RecordBatch batch = view.cached(position);
            if (batch == null) {
                return;
            }
            take(batch, visible, budget, records);
        }
    }

    private void readStored(
            LogStorage storage, PartitionVisibility visible, FetchBudget budget, List<LogRecord> records) {
        long start = position;
        storage.readBatches(view.key(), start, batch -> {
            if (batch.baseOffset() >= visible.stableOffset() || batch.baseOffset() > position) {
                return false;
            }
            take(batch, visible, budget, records);
            return position < visible.stableOffset() && !budget.isSpent();
        });
        if (position == start) {
            throw missingBatch();
        }
    }

    /**
     * Returns the exception for a batch missing from storage: corruption, unless the topic was deleted or the log start
     * offset has passed the position.
     */
    private KafkaException missingBatch() {
        if (view.isDeleted()) {
            return deleted();
        }
        PartitionVisibility now = view.visible();
        return now.holds(position)
                ? new CorruptRecordException("partition " + partition + " holds no batch at offset " + position
                        + " though its records reach from " + now.startOffset() + " to " + now.endOffset()
                        + "; " + RecordBatch.REMEDY_FOR_DAMAGE)
                : outOfRange(now);
    }

    private KafkaException deleted() {
        return new UnknownTopicOrPartitionException(
                "topic " + partition.topic() + " was deleted while partition " + partition + " was being read");
    }

    private void take(RecordBatch batch, PartitionVisibility visible, FetchBudget budget, List<LogRecord> records) {
        if (visible.shows(batch)) {
            List<LogRecord> decoded = batch.decode(position);
            records.addAll(decoded);
            budget.spend(decoded.size(), batch.sizeBytes());
        } else {
            budget.spend(0, batch.sizeBytes());
        }
        position = batch.nextOffset();
    }

    private OffsetOutOfRangeException outOfRange(PartitionVisibility visible) {
        return new OffsetOutOfRangeException(
                "position " + position + " of partition " + partition
                        + " is outside of its log, which holds offsets from " + visible.startOffset() + " to "
                        + visible.endOffset() + "; seek to one of these",
                Map.of(partition, position));
    }
}
