package io.streamwright.dsl.operator;

import com.google.common.math.LongMath;
import io.streamwright.errors.ProcessorStateException;
import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.topology.OperatorNotes;
import io.streamwright.topology.RowsByTime;
import java.util.List;

/**
 * Applies a table's time to live: a row expires when stream time reaches its timestamp plus the time to live. A row
 * without a timestamp, which is stored as -1, may have been written at any time, and so does not expire.
 *
 * <p>Confined to the task's thread.
 */
final class RowExpiry<K> {
    private final ProcessingContext context;
    private final RowsByTime<K> rows;
    private final long timeToLiveMs;

    RowExpiry(ProcessingContext context, RowsByTime<K> rows, long timeToLiveMs) {
        this.context = context;
        this.rows = rows;
        this.timeToLiveMs = timeToLiveMs;
    }

    /** Returns whether a row with this timestamp has expired. */
    boolean isExpired(long timestamp) {
        return isExpired(timestamp, context.currentStreamTimeMs());
    }

    /** Returns whether a row with this timestamp has expired by the given time. */
    boolean isExpired(long timestamp, long timeMs) {
        return isExpired(timestamp, timeMs, timeToLiveMs);
    }

    static boolean isExpired(long timestamp, long timeMs, long timeToLiveMs) {
        return timestamp >= 0 && timestamp <= timeMs - timeToLiveMs;
    }

    /**
     * Returns the time against which a row's expiry is checked before a record updates it. This is earlier than the
     * record's timestamp while other upstream tasks may still deliver older records that would keep the row alive.
     */
    long timeOfUpdate(long recordTimestamp) {
        return Math.max(
                context.currentStreamTimeMs(),
                Math.min(recordTimestamp, OperatorNotes.of(context).inOrderTimeMs()));
    }

    /** Returns the keys of expired rows, oldest first. */
    List<K> over(int maxKeys) {
        try {
            return rows.keysNotAfter(context.currentStreamTimeMs() - timeToLiveMs, maxKeys);
        } catch (Exception e) { // a handler would skip each record that meets this row, and never the row
            throw new ProcessorStateException("the key of an expired row cannot be read: " + e, e);
        }
    }

    /** Returns the stream time at which a row with this timestamp expires. */
    long endOf(long timestamp) {
        return LongMath.saturatedAdd(timestamp, timeToLiveMs);
    }

    /** Returns the log message for dropping an update that has already expired. */
    String lateness(String store, long timestamp) {
        return "an update of store " + store + " is older than the time to live: row timestamp=" + timestamp
                + " streamTime=" + context.currentStreamTimeMs() + " timeToLive=" + timeToLiveMs;
    }
}
