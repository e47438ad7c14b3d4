package io.streamwright.dsl.operator.streamjoin;

import com.google.common.math.LongMath;
import io.streamwright.dsl.operator.join.JoinType;
import io.streamwright.kstream.JoinWindows;

/** Computes the time ranges, close times and retention of a stream-stream join. */
public record JoinBounds(JoinType type, JoinWindows windows) {

    /** Returns the earliest timestamp on the opposite side that matches a record. */
    long fromMs(JoinSide side, long timestamp) {
        long backMs = side == JoinSide.LEFT ? windows.beforeMs : windows.afterMs;
        return Math.max(0, LongMath.saturatedSubtract(timestamp, backMs));
    }

    /** Returns the latest timestamp on the opposite side that matches a record. */
    long toMs(JoinSide side, long timestamp) {
        return LongMath.saturatedAdd(timestamp, side == JoinSide.LEFT ? windows.afterMs : windows.beforeMs);
    }

    /** Returns the last stream time at which the window of a record is open. */
    long closeMs(JoinSide side, long timestamp) {
        return LongMath.saturatedAdd(toMs(side, timestamp), windows.gracePeriodMs());
    }

    /**
     * Returns the lowest timestamp for which a record on {@code side} still has an open join window at {@code
     * streamTimeMs}.
     */
    long firstOpenMs(JoinSide side, long streamTimeMs) {
        long endMs = LongMath.saturatedSubtract(streamTimeMs, windows.gracePeriodMs());
        return LongMath.saturatedSubtract(endMs, side == JoinSide.LEFT ? windows.afterMs : windows.beforeMs);
    }

    /** Returns whether unmatched records of this side produce results. */
    boolean keeps(JoinSide side) {
        return side == JoinSide.LEFT ? type.keepsLeft() : type.keepsRight();
    }

    /**
     * Returns the store retention: window size plus grace, as in Kafka Streams, extended if necessary to last until a
     * record's window has closed. One-sided windows need the extension.
     */
    public long retentionMs() {
        long sizeMs = LongMath.saturatedAdd(windows.size(), windows.gracePeriodMs());
        long openMs = LongMath.saturatedAdd(Math.max(windows.beforeMs, windows.afterMs), windows.gracePeriodMs());
        return Math.max(sizeMs, LongMath.saturatedAdd(openMs, 1));
    }
}
