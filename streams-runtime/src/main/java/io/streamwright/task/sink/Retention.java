package io.streamwright.task.sink;

import io.streamwright.task.input.OffsetValues;
import java.util.function.LongSupplier;

/**
 * Decides which written records of a sink's partition may be purged.
 *
 * <p><b>Invariant:</b> a record is purged only after the sink has confirmed a position beyond it twice, at least {@code
 * sink.retention.ms} apart. One position waits for its second confirmation at a time, so a record stays for up to twice
 * that time. The position is in the offset metadata, or a task that restarts often would never purge.
 *
 * <p>Confined to the task's thread.
 */
final class Retention {
    private static final String KEPT_BELOW = "sink-kept-below";
    private static final String KEPT_SINCE_MS = "sink-kept-since-ms";

    private final long retentionMs;
    private final LongSupplier wallClockMs;

    private long purgeableBelow;
    private long keptBelow;
    private long keptSinceMs;

    Retention(long retentionMs, LongSupplier wallClockMs) {
        this.retentionMs = retentionMs;
        this.wallClockMs = wallClockMs;
    }

    /** Notes that the sink holds exactly the records below an offset. */
    void confirm(long offset) {
        long nowMs = wallClockMs.getAsLong();
        keptBelow = Math.min(keptBelow, offset);
        purgeableBelow = nowMs - keptSinceMs >= retentionMs ? keptBelow : Math.min(purgeableBelow, keptBelow);
        if (purgeableBelow == keptBelow && keptBelow < offset) {
            keptBelow = offset;
            keptSinceMs = nowMs;
        }
    }

    long purgeableBelow() {
        return purgeableBelow;
    }

    void save(OffsetValues saved) {
        saved.put(KEPT_BELOW, keptBelow);
        saved.put(KEPT_SINCE_MS, keptSinceMs);
    }

    void restore(OffsetValues saved) {
        purgeableBelow = 0;
        keptBelow = saved.get(KEPT_BELOW, 0);
        keptSinceMs = saved.get(KEPT_SINCE_MS, 0);
    }
}
