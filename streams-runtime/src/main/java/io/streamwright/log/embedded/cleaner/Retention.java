package io.streamwright.log.embedded.cleaner;

import io.streamwright.log.embedded.batch.RecordBatch;
import io.streamwright.log.embedded.execution.CleanPartition;
import io.streamwright.log.embedded.partition.CleanerCheckpoint;
import io.streamwright.log.embedded.topic.CleanupPolicy;
import org.jspecify.annotations.Nullable;

/** Deletes the oldest batches of one partition by age and size. Confined to the cleaner. */
final class Retention {
    private static final long MAX_PAUSE_MS = 300_000;
    /**
     * The factor by which a partition may exceed {@code retention.bytes}, so that batches are not deleted after every
     * append.
     */
    private static final double SIZE_TOLERANCE = 1.05;

    /**
     * The partition's retention and compaction progress when {@link #oldest} was read. While it is unchanged, the
     * oldest batch is not read again.
     */
    private @Nullable CleanerCheckpoint readAt;

    private @Nullable BatchAge oldest;
    private long checkedAtMs;
    private long checkedStableOffset;

    /** Deletes the oldest batches that exceed the topic's retention time or size, up to the last stable offset. */
    void run(CleaningPass pass) {
        if (pass.startOffset() >= pass.visible().stableOffset() || !(isTooLarge(pass) || hasExpired(pass))) {
            return;
        }
        long startOffset = pass.startOffset();
        long bytes = 0;
        for (RecordBatch batch : pass.batches(startOffset, pass.visible().stableOffset())) {
            if (!pass.hasReached(pass.ageOf(batch), pass.policy().retentionMs())
                    && pass.sizeBytes() - bytes - batch.sizeBytes()
                            < pass.policy().retentionBytes()) {
                break;
            }
            startOffset = batch.nextOffset();
            bytes += batch.sizeBytes();
        }
        if (bytes > 0) {
            pass.apply(new CleanPartition.Expire(startOffset, bytes));
        }
        checkedAtMs = pass.nowMs();
        checkedStableOffset = pass.visible().stableOffset();
    }

    private boolean isTooLarge(CleaningPass pass) {
        return pass.visible().stableOffset() > checkedStableOffset
                && pass.sizeBytes() > SIZE_TOLERANCE * pass.policy().retentionBytes();
    }

    private boolean hasExpired(CleaningPass pass) {
        CleanupPolicy policy = pass.policy();
        if (policy.retentionMs() == CleanupPolicy.UNLIMITED
                || Math.abs(pass.nowMs() - checkedAtMs) < Math.min(MAX_PAUSE_MS, policy.expiryPeriodMs())) {
            return false;
        }
        if (oldest == null || !pass.checkpoint().equals(readAt)) {
            oldest = pass.ageAt(pass.startOffset());
            readAt = pass.checkpoint();
        }
        return pass.hasReached(oldest, policy.retentionMs());
    }
}
