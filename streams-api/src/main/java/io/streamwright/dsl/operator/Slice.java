package io.streamwright.dsl.operator;

import static com.google.common.math.LongMath.saturatedAdd;

import io.streamwright.kstream.TimeWindows;

/**
 * A span of time whose records all belong to the same windows.
 *
 * @param endMs the next start or end of a window
 * @param closeMs the stream time at which the first of its windows closes
 */
public record Slice(long endMs, long closeMs) {
    public static final Slice UNWINDOWED = new Slice(Long.MAX_VALUE, Long.MAX_VALUE);

    public static Slice of(long timestamp, TimeWindows windows) {
        long advanceMs = windows.advanceMs;
        long firstStartMs = Math.max(0, timestamp - windows.sizeMs + advanceMs) / advanceMs * advanceMs;
        long firstEndMs = saturatedAdd(firstStartMs, windows.sizeMs);
        long nextStartMs = saturatedAdd(timestamp - timestamp % advanceMs, advanceMs);
        return new Slice(Math.min(firstEndMs, nextStartMs), saturatedAdd(firstEndMs, windows.gracePeriodMs()));
    }
}
