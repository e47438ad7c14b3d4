package io.streamwright.task.sink;

import io.streamwright.task.input.OffsetValues;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The records of a sink's partition that an exception handler has skipped, as the offset metadata keeps them.
 *
 * <p>It has all of those beyond the committed offset. Below that it has the latest few, for a sink that loses commits.
 * Older ones are then offered to the sink again, and to the handler if the sink still rejects them.
 *
 * <p>Confined to the task's thread.
 */
final class SkippedRecords {
    /** Keeps the metadata below 1 kB. */
    private static final int MAX_LATEST = 32;

    private static final String SETTLED_BELOW = "sink-settled-below";
    private static final String LATEST = "sink-skipped-";

    private final NavigableSet<Long> latest = new TreeSet<>();

    /** All records from the committed offset up to this one are written or skipped. */
    private long settledBelow;

    /** Adds the first unwritten record. */
    void add(long offset) {
        settledBelow = offset + 1;
        latest.add(offset);
        if (latest.size() > MAX_LATEST) {
            latest.pollFirst();
        }
    }

    boolean contains(long offset) {
        return offset < settledBelow || (!latest.isEmpty() && latest.contains(offset));
    }

    /** Notes that the sink lacks records below the committed offset. */
    void sinkWentBack() {
        settledBelow = 0;
    }

    /** Forgets all records, since a new target may accept them. */
    void clear() {
        settledBelow = 0;
        latest.clear();
    }

    void save(OffsetValues saved, long committedOffset) {
        if (settledBelow > committedOffset) {
            saved.put(SETTLED_BELOW, settledBelow);
        }
        int index = 0;
        for (long offset : latest) {
            saved.put(LATEST + index++, offset);
        }
    }

    void restore(OffsetValues saved) {
        settledBelow = saved.get(SETTLED_BELOW, 0);
        latest.clear();
        for (int index = 0; saved.get(LATEST + index) != OffsetValues.NONE; index++) {
            latest.add(saved.get(LATEST + index));
        }
    }
}
