package io.streamwright.log.embedded.cleaner;

import com.google.common.collect.Iterables;
import io.streamwright.log.LogRecord;
import io.streamwright.log.embedded.batch.CompactedBatches;
import io.streamwright.log.embedded.batch.RecordBatch;
import io.streamwright.log.embedded.execution.CleanPartition;
import io.streamwright.log.embedded.partition.CleanerCheckpoint.Tombstones;
import io.streamwright.log.embedded.topic.CleanupPolicy;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compacts one partition by removing overwritten records, aborted records and end markers. Confined to the cleaner
 * thread.
 *
 * <p>A compaction maps the keys of the committed, uncompacted records to their latest offsets. It then rewrites the
 * partition from its start, several batches per atomic write. Every intermediate state has the latest record of each
 * key, so an interrupted compaction is simply repeated. Records without a key are kept.
 *
 * <p>A tombstone is removed only in a later compaction than the values that it deletes, so a reader that starts from
 * the beginning cannot see a value without its tombstone. For readers that resume, the compactor first publishes the
 * horizon, the offset below which it removes tombstones, and then checks their positions. They take their position
 * first and check the horizon second, so one side always sees the other.
 */
final class Compactor {
    /**
     * The fraction of their size below which batches must shrink to be rewritten, if compaction removes only end
     * markers and batch headers.
     */
    private static final double WORTHWHILE_SHARE = 0.9;

    /**
     * The uncompacted share of a partition from which it is compacted even though the cleaner is throttled. It bounds
     * the partition at four times its compacted size.
     */
    private static final double THROTTLED_DIRTY_RATIO = 0.75;

    private static final int PASSES_PER_LAG = 4;

    private final CleanupPolicy.Compaction settings;
    /** The age of the first uncompacted batch, cached so that an idle partition is not read again. */
    private @Nullable BatchAge firstDirty;

    private long firstDirtyOffset;
    private long stoppedByLagAtMs;

    Compactor(CleanupPolicy.Compaction settings) {
        this.settings = settings;
    }

    /**
     * Compacts the partition if its uncompacted records are large or old enough, or tombstones have expired.
     *
     * @param throttled whether the cleaner has used up its share of time, so that more uncompacted records are tolerated
     */
    void run(CleaningPass pass, boolean throttled) {
        long horizon = advanceHorizon(pass);
        if (horizon == 0 && !isDue(pass, Math.max(settings.minDirtyRatio(), throttled ? THROTTLED_DIRTY_RATIO : 0))) {
            return;
        }
        OffsetMap latest = new OffsetMap();
        long endOffset = pass.dirtyOffset();
        for (RecordBatch batch : pass.batches(endOffset, pass.visible().stableOffset())) {
            if (!pass.hasReached(pass.ageOf(batch), settings.minLagMs())) {
                stoppedByLagAtMs = pass.nowMs();
                break;
            }
            latest.putAll(pass.committed(batch));
            endOffset = batch.nextOffset();
            if (pass.isFull(latest)) {
                break;
            }
        }
        new Rewrite(pass, latest, endOffset, horizon).run();
        firstDirty = null;
    }

    /**
     * Publishes and returns the offset below which this compaction may remove tombstones. Returns 0 if none have
     * expired, or if a reader has not reached that offset.
     */
    private long advanceHorizon(CleaningPass pass) {
        Tombstones tombstones = pass.checkpoint().tombstones();
        long horizon = tombstones.nextHorizon();
        if (horizon == 0
                || pass.nowMs() - tombstones.sinceMs() < settings.tombstoneRetentionMs()
                || pass.hasReaderBefore(horizon)) {
            return 0;
        }
        pass.apply(new CleanPartition.Advance(
                pass.checkpoint().with(new Tombstones(horizon, horizon, tombstones.sinceMs()))));
        return pass.hasReaderBefore(horizon) ? 0 : horizon;
    }

    private boolean isDue(CleaningPass pass, double minDirtyRatio) {
        if (pass.dirtyOffset() >= pass.visible().stableOffset()) {
            return false;
        }
        if (firstDirty == null || firstDirtyOffset != pass.dirtyOffset()) {
            firstDirty = pass.ageAt(pass.dirtyOffset());
            firstDirtyOffset = pass.dirtyOffset();
        }
        long ageMs = pass.nowMs() - firstDirty.appendedAtMs();
        long dirtyBytes = pass.sizeBytes() - pass.checkpoint().cleanBytes();
        // Records within the lag count as dirty, so without a pause each batch that leaves it would start a pass.
        boolean hasPaused = Math.abs(pass.nowMs() - stoppedByLagAtMs) >= settings.minLagMs() / PASSES_PER_LAG;
        boolean isWorthwhile = hasPaused
                && dirtyBytes >= minDirtyRatio * pass.sizeBytes()
                && (dirtyBytes >= settings.segmentBytes() || ageMs >= settings.segmentMs());
        return (isWorthwhile || ageMs >= settings.maxLagMs()) && pass.hasReached(firstDirty, settings.minLagMs());
    }

    /** Rewrites the partition's batches without obsolete records, once the latest offset of each key is known. */
    private static final class Rewrite {
        private final CleaningPass pass;
        private final OffsetMap latest;
        /** The records from this offset up to {@code endOffset} were entered in {@code latest}. */
        private final long dirtyOffset;

        private final long endOffset;
        /** The offsets in {@code latest}, ascending. Walking them is cheaper than looking up each mapped record. */
        private final long[] latestOffsets;

        private final long horizon;
        private int nextLatest;
        private long cleanBytes;
        /** The offset after the last tombstone that was kept; 0 if there is none. */
        private long tombstonesEnd;

        Rewrite(CleaningPass pass, OffsetMap latest, long endOffset, long horizon) {
            this.pass = pass;
            this.latest = latest;
            this.dirtyOffset = pass.dirtyOffset();
            this.endOffset = endOffset;
            this.latestOffsets = latest.sortedOffsets();
            this.horizon = horizon;
        }

        void run() {
            pass.chunks(pass.startOffset(), endOffset).forEach(this::rewrite);
            Tombstones tombstones = pass.checkpoint().tombstones();
            if (tombstones.nextHorizon() <= horizon) {
                tombstones = new Tombstones(tombstones.horizon(), tombstonesEnd, pass.nowMs());
            }
            pass.apply(new CleanPartition.Advance(
                    pass.checkpoint().compacted(endOffset, cleanBytes).with(tombstones)));
        }

        private void rewrite(List<RecordBatch> chunk) {
            CompactedBatches output = new CompactedBatches(
                    chunk.getFirst().baseOffset(), pass.policy().expiryPeriodMs());
            boolean losesRecords = false;
            for (RecordBatch batch : chunk) {
                List<LogRecord> kept = survivors(batch);
                losesRecords |= !batch.isControl() && kept.size() < batch.count();
                output.add(batch, kept);
            }
            List<RecordBatch> compacted = output.take(Iterables.getLast(chunk).nextOffset());
            boolean replaces = losesRecords || sizeOf(compacted) < WORTHWHILE_SHARE * sizeOf(chunk);
            if (replaces) {
                pass.apply(new CleanPartition.Replace(compacted, sizeOf(chunk)));
            }
            cleanBytes += sizeOf(replaces ? compacted : chunk);
        }

        private List<LogRecord> survivors(RecordBatch batch) {
            List<LogRecord> kept = new ArrayList<>();
            List<LogRecord> records = pass.committed(batch);
            boolean isMapped = batch.baseOffset() >= dirtyOffset && batch.nextOffset() <= endOffset;
            long[] lookedUp = isMapped ? null : latest.getAll(records);
            for (int index = 0; index < records.size(); index++) {
                LogRecord record = records.get(index);
                boolean hasKey = record.key() != null;
                boolean isTombstone = hasKey && record.value() == null;
                boolean isOverwritten =
                        hasKey && (lookedUp == null ? !isLatest(record.offset()) : lookedUp[index] > record.offset());
                if (isOverwritten || (isTombstone && record.offset() < horizon)) {
                    continue;
                }
                kept.add(record);
                if (isTombstone) {
                    tombstonesEnd = record.offset() + 1;
                }
            }
            return kept;
        }

        /** Returns whether a mapped record is the last of its key. Must be called in offset order. */
        private boolean isLatest(long offset) {
            while (latestOffsets[nextLatest] < offset) {
                nextLatest++;
            }
            return latestOffsets[nextLatest] == offset;
        }

        private static long sizeOf(List<RecordBatch> batches) {
            return batches.stream().mapToLong(RecordBatch::sizeBytes).sum();
        }
    }
}
