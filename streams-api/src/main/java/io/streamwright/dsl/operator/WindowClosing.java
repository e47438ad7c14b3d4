package io.streamwright.dsl.operator;

import com.google.common.math.LongMath;
import io.streamwright.kstream.Window;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;

/**
 * When the windows of an aggregation close.
 *
 * @param graceMs how long a window accepts records after its end; for sessions this includes the gap
 * @param includesEnd whether the end belongs to the window, which then closes a millisecond later
 * @param emitsFinal whether the aggregation emits a window only when it closes
 * @param firstEndingAfter maps a time to a lower bound for the store times (window starts, session ends) of windows that end after it
 * @param ofStored returns the real window for one from the store, which gives all time windows the same length
 */
public record WindowClosing(
        long graceMs,
        boolean includesEnd,
        boolean emitsFinal,
        LongUnaryOperator firstEndingAfter,
        UnaryOperator<Window> ofStored) {
    /** Returns the distance from a window's end to the first stream time at which it is closed. */
    public long delayMs() {
        return LongMath.saturatedAdd(graceMs, includesEnd ? 1 : 0);
    }
}
