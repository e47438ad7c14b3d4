package io.streamwright.dsl.operator.window;

import io.streamwright.kstream.SlidingWindows;
import io.streamwright.kstream.TimeWindow;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.Window;
import io.streamwright.kstream.Windows;
import io.streamwright.processor.api.Record;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Assigns records to time windows, and determines when the windows close. */
public sealed interface Windowing permits FixedWindowing, SlidingWindowing {

    /** Returns the windowing for tumbling, hopping, unlimited or custom windows. */
    static Windowing of(Windows<?> windows) {
        return new FixedWindowing(windows);
    }

    /** Returns the windowing for sliding windows. */
    static Windowing of(SlidingWindows windows) {
        return new SlidingWindowing(windows);
    }

    /** Returns the time between start and end of a window, in ms. */
    long sizeMs();

    /** Returns the grace period, in milliseconds of stream time after the window end. */
    long graceMs();

    boolean isSliding();

    /** Returns the windows if they are tumbling or hopping. */
    default Optional<TimeWindows> timeWindows() {
        return Optional.empty();
    }

    /**
     * Returns the window boundaries as text, such as "size 1000 ms, sliding", without the grace period. The text is
     * persisted and compared at later startups to detect a changed window definition.
     */
    String definition();

    /** Returns whether windows ever close; false for unlimited windows. */
    boolean close();

    /**
     * Returns how long after its start a window must stay in the store for all results to be correct. A longer
     * retention changes no result.
     */
    long neededRetentionMs();

    /** Returns the shortest retention that the user may request. */
    long leastRetentionMs();

    /** Returns the time from a window's start until it closes, excluding the grace period. */
    long openMs();

    /** Returns whether all windows have {@link #sizeMs()}. User-defined windows, such as calendar days, need not. */
    default boolean isUniform() {
        return true;
    }

    /**
     * Returns the window that starts at {@code startMs}. Used to recover a window's end, which serialized keys do not
     * hold.
     */
    default Window startingAt(long startMs) {
        return TimeWindow.ofSize(startMs, sizeMs());
    }

    /** Returns a lower bound for the starts of the windows that end after a time. */
    default long firstStartEndingAfter(long timeMs) {
        return Math.max(0, Math.max(0, timeMs) - sizeMs() + 1);
    }

    /** Returns the time at which, but for the grace period, the windows of the newest record have all closed. */
    default long lastEndMs(long timestamp) {
        return timestamp + 1;
    }

    /** Returns whether a window may start in {@code [firstMs, lastMs]}. */
    boolean isAnyStartBetween(long firstMs, long lastMs);

    /** Returns the reason for dropping a record with a missing key or value; null if the record is valid. */
    @Nullable
    String refusalOf(Record<?, ?> record);

    /**
     * Aggregates a record into each of its open windows, and reports it as late for the closed ones. The caller must
     * have validated it with {@link #refusalOf}.
     *
     * @param rows the stored aggregates to update
     * @param closeMs stream time minus grace; windows that end before it are closed, as are non-sliding windows that
     *     end at it
     */
    <K, V extends @Nullable Object, A> void add(Record<K, V> record, WindowRows<K, V, A> rows, long closeMs);
}
