package io.streamwright.dsl.operator.window;

import io.streamwright.kstream.TimeWindow;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.UnlimitedWindows;
import io.streamwright.kstream.Window;
import io.streamwright.kstream.Windows;
import io.streamwright.processor.api.Record;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Windows with exclusive ends and boundaries that do not depend on the records, such as tumbling windows. */
record FixedWindowing(Windows<?> windows) implements Windowing {

    @Override
    public long sizeMs() {
        return windows.size();
    }

    @Override
    public long graceMs() {
        return windows.gracePeriodMs();
    }

    @Override
    public boolean isSliding() {
        return false;
    }

    @Override
    public Optional<TimeWindows> timeWindows() {
        return windows instanceof TimeWindows time ? Optional.of(time) : Optional.empty();
    }

    @Override
    public String definition() {
        if (windows instanceof UnlimitedWindows unlimited) {
            return "unlimited from " + unlimited.startMs;
        }
        return "size " + windows.size() + " ms, "
                + (windows instanceof TimeWindows time ? "advance " + time.advanceMs + " ms" : "custom");
    }

    @Override
    public boolean close() {
        return !(windows instanceof UnlimitedWindows);
    }

    @Override
    public long neededRetentionMs() {
        return leastRetentionMs();
    }

    @Override
    public long leastRetentionMs() {
        return windows.size() + windows.gracePeriodMs();
    }

    @Override
    public long openMs() {
        return windows.size();
    }

    @Override
    public boolean isUniform() {
        return windows instanceof TimeWindows || windows instanceof UnlimitedWindows;
    }

    @Override
    public Window startingAt(long startMs) {
        Window window = windows.windowsFor(startMs).get(startMs);
        return window != null ? window : Windowing.super.startingAt(startMs);
    }

    @Override
    public long firstStartEndingAfter(long timeMs) {
        if (isUniform() || timeMs <= 0) {
            return Windowing.super.firstStartEndingAfter(timeMs);
        }
        return windows.windowsFor(timeMs).keySet().stream().reduce(timeMs, Math::min);
    }

    @Override
    public long lastEndMs(long timestamp) {
        try {
            return windows.windowsFor(timestamp).values().stream()
                    .mapToLong(Window::end)
                    .max()
                    .orElse(0);
        } catch (RuntimeException refused) {
            return 0; // user-defined windows threw for this record before, and the processing handler skipped it
        }
    }

    @Override
    public boolean isAnyStartBetween(long firstMs, long lastMs) {
        return windows.windowsFor(lastMs).keySet().stream().anyMatch(start -> start >= firstMs);
    }

    @Override
    public @Nullable String refusalOf(Record<?, ?> record) {
        return record.key() == null ? "a windowed aggregation's record needs a key" : null;
    }

    @Override
    public <K, V extends @Nullable Object, A> void add(Record<K, V> record, WindowRows<K, V, A> rows, long closeMs) {
        long timestamp = record.timestamp();
        if (windows instanceof TimeWindows time && time.advanceMs == time.sizeMs) { // saves a map for each record
            long startMs = timestamp - timestamp % time.sizeMs;
            addTo(new TimeWindow(startMs, startMs + time.sizeMs), record, rows, closeMs);
            return;
        }
        for (Window window : windows.windowsFor(timestamp).values()) {
            addTo(window, record, rows, closeMs);
        }
    }

    private static <K, V extends @Nullable Object, A> void addTo(
            Window window, Record<K, V> record, WindowRows<K, V, A> rows, long closeMs) {
        if (window.end() > closeMs) {
            rows.add(record, window);
        } else {
            rows.dropAsLate(record, "window [" + window.start() + "," + window.end() + ")", closeMs);
        }
    }
}
