package io.streamwright.task.graph;

import io.streamwright.log.LogRecord;
import io.streamwright.processor.api.Record;
import io.streamwright.task.fault.RecordFaults;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.InputSource;
import io.streamwright.task.input.OffsetKeeper;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.task.input.StartOffsets;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link SkippedOffsets} of a store while its task processes the store's source topic.
 *
 * <p><b>Rule: a task warns as soon as it knows that such a store lacks a record,</b> whichever run has left it out. A restore repeats
 * the noted skips, but it can still differ: older skips are forgotten, and compaction lets a skipped record replace its key's earlier one.
 *
 * <p>Confined to the task's thread.
 */
public final class SkipRecorder implements InputSource, OffsetKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(SkipRecorder.class);

    private final String store;
    private final String keeper;
    private final boolean undoesRows;
    private final InputQueue queue;
    private final StartOffsets starts;
    private final InputSource source;
    private final TaskContext context;
    private final RecordFaults faults;

    private SkippedOffsets skipped = SkippedOffsets.unknown();
    private long previousOffset;
    private long offset;
    private boolean hasWarned;

    /**
     * Wraps the source of a queue.
     *
     * @param keeper the processor that writes the store
     * @param undoesRows whether a restore leaves out all of a skipped record, so that the task may do the same
     */
    public SkipRecorder(
            String store,
            String keeper,
            boolean undoesRows,
            InputQueue queue,
            StartOffsets starts,
            TaskContext context,
            RecordFaults faults) {
        this.store = store;
        this.keeper = keeper;
        this.undoesRows = undoesRows;
        this.queue = queue;
        this.starts = starts;
        this.source = queue.source();
        this.context = context;
        this.faults = faults;
    }

    @Override
    public void restore(OffsetValues committed) {
        skipped = SkippedOffsets.read(committed, store, queue.partition(), queue.consumedOffset());
        offset = queue.consumedOffset() - 1;
        if (skipped.hasSkips()) {
            warnOfSkips("it has skipped records below offset=", queue.consumedOffset());
        } else if (skipped.knownFromOffset() > 0 && starts.isMoving(queue.partition())) {
            warn(
                    "its offset reset policy may have passed over records below offset=",
                    skipped.knownFromOffset(),
                    "it loads any earlier records too",
                    "Reset the table's input to the earliest offset");
        }
    }

    @Override
    public void save(TopicPartition input, OffsetValues saved) {
        if (input.equals(queue.partition())) {
            skipped.write(saved, store, input, queue.consumedOffset());
            context.stores().noteRevision(store, skipped.revision());
        }
    }

    @Override
    public @Nullable Record<@Nullable Object, @Nullable Object> decode(
            TopicPartition partition, LogRecord record, long partitionTime) {
        previousOffset = offset;
        offset = record.offset();
        long undated = context.dropped(); // a restore drops records with invalid timestamps by itself
        Record<@Nullable Object, @Nullable Object> decoded = source.decode(partition, record, partitionTime);
        if (decoded == null && context.dropped() == undated) {
            skipped.add(offset, previousOffset);
            warnOfSkips("it has skipped offset=", offset);
        }
        return decoded;
    }

    @Override
    public long previewTimestamp(TopicPartition partition, LogRecord record, long partitionTime) {
        return source.previewTimestamp(partition, record, partitionTime);
    }

    @Override
    public void process(Record<@Nullable Object, @Nullable Object> record) {
        long effects = context.cursor().effects();
        context.cursor().undoLog().giveUp(); // the skipped offsets depend on the effects
        try {
            deliver(source, record);
        } finally { // a record that is skipped whole ends with an exception
            if (faults.isSkippingAt(keeper)) {
                if (context.cursor().effects() == effects) {
                    skipped.add(offset, previousOffset);
                } else {
                    skipped.forgetThrough(offset); // a restore must repeat its writes, and let it fail again
                }
                warnOfSkips("it has skipped offset=", offset);
            }
        }
    }

    private void deliver(InputSource to, Record<@Nullable Object, @Nullable Object> record) {
        if (!undoesRows) {
            faults.skipOnlyStepsOfUnit();
        }
        to.process(record);
    }

    private void warnOfSkips(String cause, long causeOffset) {
        warn(
                cause,
                causeOffset,
                "only recent skips are noted, and compaction can remove the key's earlier row",
                "Replay the skipped records or write their keys again");
    }

    private void warn(String cause, long causeOffset, String difference, String remedy) {
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "task {} leaves records of {} out of store {}: {}{}. Once restored from that topic, the store can differ from its"
                            + " outputs and the stores behind it, because {}. {}, or run without reuse.ktable.source.topics after a reset"
                            + " (logged once)",
                    context.environment().taskId(),
                    queue.partition(),
                    store,
                    cause,
                    causeOffset,
                    difference,
                    remedy);
        }
    }

    @Override
    public InputSource forReplay(long replayedOffset) {
        InputSource inner = source.forReplay(replayedOffset);
        return new InputSource() {
            @Override
            public @Nullable Record<@Nullable Object, @Nullable Object> decode(
                    TopicPartition partition, LogRecord record, long partitionTime) {
                return inner.decode(partition, record, partitionTime);
            }

            @Override
            public long previewTimestamp(TopicPartition partition, LogRecord record, long partitionTime) {
                return inner.previewTimestamp(partition, record, partitionTime);
            }

            @Override
            public void process(Record<@Nullable Object, @Nullable Object> record) {
                deliver(inner, record);
                if (!faults.isSkippingAt(keeper) && !skipped.wasAccepted(replayedOffset)) {
                    skipped.remove(replayedOffset);
                }
            }
        };
    }
}
