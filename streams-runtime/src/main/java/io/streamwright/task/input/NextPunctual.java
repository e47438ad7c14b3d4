package io.streamwright.task.input;

import com.google.common.collect.Iterables;
import io.streamwright.log.LogRecord;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;

/**
 * Finds the first record behind the head of a queue that is not ahead of the wall clock. It reads each record once, since that may
 * deserialize it.
 *
 * <p>Confined to the task's thread.
 */
final class NextPunctual {
    /** The number of records at the front of the queue that come before it. */
    private int passed;

    private long foundMs = TaskTime.UNKNOWN;

    /**
     * Returns that record's timestamp; {@link TaskTime#UNKNOWN} if none is queued yet.
     *
     * @param timestamps gives a negative number for a record without a timestamp
     */
    long find(Iterable<LogRecord> queued, int size, ToLongFunction<LogRecord> timestamps, LongPredicate isAhead) {
        passed = Math.max(passed, 1);
        if (foundMs == TaskTime.UNKNOWN && passed < size) {
            for (LogRecord record : Iterables.skip(queued, passed)) {
                long timestamp = timestamps.applyAsLong(record);
                if (timestamp >= 0 && !isAhead.test(timestamp)) {
                    foundMs = timestamp;
                    break;
                }
                passed++;
            }
        }
        return foundMs;
    }

    /** Notes that the head has left the queue. */
    void headRemoved() {
        if (passed > 0) {
            passed--;
        } else {
            foundMs = TaskTime.UNKNOWN;
        }
    }

    /** Notes that the queue has other records now. */
    void clear() {
        passed = 0;
        foundMs = TaskTime.UNKNOWN;
    }
}
