package io.streamwright.log.embedded.batch;

import io.streamwright.log.LogRecord;
import java.util.ArrayList;
import java.util.List;

/** Packs committed records, with their offsets, into compacted batches that cover a range without gaps. Not thread-safe. */
public final class CompactedBatches {
    private static final int BATCH_BYTES = 64 << 10;

    private final BatchBuilder builder = new BatchBuilder();
    private final List<RecordBatch> sealed = new ArrayList<>();
    private final long periodMs;
    private long baseOffset;
    private long appendedAtMs;

    /**
     * Creates a builder whose first batch begins at {@code startOffset}.
     *
     * @param periodMs only records that were appended in the same period of this length share a batch, because a batch
     *     expires with its newest record
     */
    public CompactedBatches(long startOffset, long periodMs) {
        this.baseOffset = startOffset;
        this.periodMs = periodMs;
    }

    /**
     * Adds the records of {@code source} that compaction keeps, which may be none. Source batches must be added in
     * offset order.
     */
    public void add(RecordBatch source, List<LogRecord> records) {
        long sourceMs = source.appendedAtMs();
        if (!builder.isEmpty() && sourceMs / periodMs != appendedAtMs / periodMs) {
            seal(source.baseOffset());
        }
        // Removed records count too, or expiry would move the log start offset past readers that are not late.
        appendedAtMs = builder.isEmpty() ? sourceMs : Math.max(appendedAtMs, sourceMs);
        for (LogRecord record : records) {
            if (builder.sizeBytes() >= BATCH_BYTES) {
                seal(record.offset());
            }
            builder.addCompacted(record, baseOffset);
        }
    }

    private void seal(long endOffset) {
        RecordBatch batch = builder.sealCompacted(endOffset - baseOffset);
        batch.placeAt(baseOffset, appendedAtMs);
        sealed.add(batch);
        baseOffset = endOffset;
    }

    /**
     * Removes and returns the batches built so far, extending the last to {@code endOffset}. The next batch begins
     * there.
     *
     * @param endOffset exclusive; must be greater than the offset of the last record added
     */
    public List<RecordBatch> take(long endOffset) {
        if (endOffset > baseOffset) {
            seal(endOffset);
        }
        List<RecordBatch> taken = List.copyOf(sealed);
        sealed.clear();
        return taken;
    }
}
