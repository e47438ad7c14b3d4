package io.streamwright.store.spill;

import io.streamwright.bytes.HeapShare;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the heap that uncommitted store writes and cached table updates take together.
 *
 * <p><b>Rule: while the limit is exceeded, a buffer that grows moves to disk, unless it is small.</b> By default, tasks commit before they
 * get that far. So only a step that no commit can interrupt reaches the disk, such as a punctuation or a flush of the caches.
 *
 * <p>Thread-safe.
 */
public final class SpillBudget {
    public static final SpillBudget PROCESS = new SpillBudget(HeapShare.UNSPILLED_STATE.bytes());

    private static final int SMALL_BUFFERS_PER_BUDGET = 16;

    /** How much a buffer grows between two updates of the shared count. */
    private static final long MAX_STEP_BYTES = 64 << 10;

    final long smallBytes;
    final long stepBytes;
    private final long maxBytes;
    private final AtomicLong usedBytes = new AtomicLong();

    public SpillBudget(long maxBytes) {
        this.maxBytes = maxBytes;
        this.smallBytes = Math.max(1, maxBytes / SMALL_BUFFERS_PER_BUDGET);
        this.stepBytes = Math.min(MAX_STEP_BYTES, smallBytes);
    }

    void add(long bytes) {
        usedBytes.addAndGet(bytes);
    }

    boolean isExceeded() {
        return usedBytes() > maxBytes;
    }

    public long usedBytes() {
        return usedBytes.get();
    }
}
