package io.streamwright.dsl.operator.window;

import io.streamwright.KeyValue;
import io.streamwright.kstream.SlidingWindows;
import io.streamwright.kstream.TimeWindow;
import io.streamwright.processor.api.Record;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.state.WindowStoreIterator;
import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sliding windows, whose inclusive boundaries are determined by record timestamps (KIP-450).
 *
 * <p>A record at {@code t} is added to every window of its key that starts in {@code [t - difference, t]}. It may also
 * create three windows:
 *
 * <ul>
 *   <li>its left window, which ends at {@code t}. This starts from the preceding window's aggregate if the previous
 *       record lies within it;
 *   <li>its right window, which starts at {@code t + 1}, if a later record lies within it. This copies the prior
 *       aggregate of the last window that starts at or before {@code t}, since that starts after the previous record;
 *   <li>the previous record's right window, if this record is the first in it.
 * </ul>
 *
 * <p>Left windows that would start before the epoch are combined into one that starts at 0. A window's row has the
 * timestamp of its latest record, which identifies the previous record without storing records.
 */
record SlidingWindowing(SlidingWindows windows) implements Windowing {

    /**
     * The retention needed beyond twice the time difference plus grace. A record at {@code streamTime - grace - 1} may
     * create the window that starts just after the previous record. That record is found through the window that ends
     * at it, which may start at {@code streamTime - grace - 2 * difference - 2}.
     */
    private static final long BEHIND_LEAST_MS = 2;

    @Override
    public long sizeMs() {
        return windows.timeDifferenceMs();
    }

    @Override
    public long graceMs() {
        return windows.gracePeriodMs();
    }

    @Override
    public boolean isSliding() {
        return true;
    }

    @Override
    public String definition() {
        return "size " + windows.timeDifferenceMs() + " ms, sliding";
    }

    @Override
    public boolean close() {
        return true;
    }

    @Override
    public long neededRetentionMs() {
        return leastRetentionMs() + BEHIND_LEAST_MS;
    }

    @Override
    public long leastRetentionMs() {
        return 2 * sizeMs() + graceMs();
    }

    @Override
    public long openMs() {
        return sizeMs() + 1;
    }

    @Override
    public boolean isAnyStartBetween(long firstMs, long lastMs) {
        return true;
    }

    @Override
    public @Nullable String refusalOf(Record<?, ?> record) {
        return record.key() == null || record.value() == null
                ? "an aggregation's record needs a key and a value to be in sliding windows"
                : null;
    }

    @Override
    public <K, V extends @Nullable Object, A> void add(Record<K, V> record, WindowRows<K, V, A> rows, long closeMs) {
        long timestamp = record.timestamp();
        if (timestamp + sizeMs() < closeMs) {
            rows.dropAsLate(record, "the last window of the record, " + shown(from(timestamp)) + ",", closeMs);
            return;
        }
        Step<K, V, A> step = new Step<>(record, rows, closeMs);
        if (timestamp < sizeMs()) {
            step.addNearEpoch();
        } else {
            step.add();
        }
    }

    private TimeWindow from(long startMs) {
        return TimeWindow.ofSize(startMs, sizeMs());
    }

    private static String shown(TimeWindow window) {
        return "[" + window.start() + "," + window.end() + "]";
    }

    /**
     * Adds one record to its key's sliding windows, updating the existing ones and creating the missing ones. Confined
     * to the task's thread.
     */
    private final class Step<K, V extends @Nullable Object, A> {
        private final Record<K, V> record;
        private final WindowRows<K, V, A> rows;
        private final long closeMs;
        private final long timestamp;
        private final Set<Long> starts = new HashSet<>();
        /**
         * The timestamp of the record with the same key that precedes the one being added in event time; empty until
         * one is found.
         */
        private OptionalLong previousMs = OptionalLong.empty();
        /**
         * The aggregate, before the record was added, of the latest window that contains the record and ends after it;
         * null if there is none. It is copied into the window that starts just after the record.
         */
        private @Nullable ValueAndTimestamp<A> around;

        private long aroundStartMs = -1;

        Step(Record<K, V> record, WindowRows<K, V, A> rows, long closeMs) {
            this.record = record;
            this.rows = rows;
            this.closeMs = closeMs;
            this.timestamp = record.timestamp();
        }

        void add() {
            long leftMs = timestamp - sizeMs();
            ValueAndTimestamp<A> before = null;
            try (WindowStoreIterator<ValueAndTimestamp<A>> found =
                    rows.store().backwardFetch(record.key(), Math.max(0, leftMs - sizeMs()), timestamp + 1)) {
                while (found.hasNext() && before == null) {
                    KeyValue<Long, ValueAndTimestamp<A>> window = found.next();
                    starts.add(window.key);
                    if (window.key < leftMs) {
                        before = window.value;
                        previousMs = OptionalLong.of(window.value.timestamp());
                    } else if (window.key == leftMs) {
                        addTo(window);
                        if (window.value.timestamp() == timestamp) {
                            return; // an earlier record with this timestamp already created the windows
                        }
                        previousMs = OptionalLong.of(window.value.timestamp());
                    } else if (window.key <= timestamp) {
                        addAround(window);
                    }
                }
            }
            beginRightOfPrevious();
            if (!starts.contains(leftMs)) {
                boolean reaches = previousMs.isPresent() && previousMs.getAsLong() >= leftMs;
                begin(leftMs, reaches ? ValueAndTimestamp.getValueOrNull(before) : null);
            }
            beginRight();
        }

        void addNearEpoch() {
            ValueAndTimestamp<A> first = null;
            try (WindowStoreIterator<ValueAndTimestamp<A>> found = rows.store().fetch(record.key(), 0, timestamp + 1)) {
                while (found.hasNext()) {
                    KeyValue<Long, ValueAndTimestamp<A>> window = found.next();
                    starts.add(window.key);
                    if (window.key == 0) {
                        first = window.value;
                        if (first.timestamp() < timestamp) {
                            previousMs = OptionalLong.of(first.timestamp());
                        }
                    } else if (window.key <= timestamp) {
                        addAround(window);
                    }
                }
            }
            if (around == null) {
                around = first; // no earlier record has a right window, so the first window holds only later ones
            }
            beginRight();
            beginRightOfPrevious();
            if (isOpen(0)) {
                rows.add(record, from(0));
            }
        }

        private void addAround(KeyValue<Long, ValueAndTimestamp<A>> window) {
            addTo(window);
            if (window.key > aroundStartMs) {
                aroundStartMs = window.key;
                around = window.value;
            }
        }

        private void addTo(KeyValue<Long, ValueAndTimestamp<A>> window) {
            if (isOpen(window.key)) {
                rows.add(record, from(window.key));
            }
        }

        private void beginRightOfPrevious() {
            if (previousMs.isPresent()) {
                long startMs = previousMs.getAsLong() + 1;
                if (!starts.contains(startMs) && startMs + sizeMs() >= timestamp) {
                    begin(startMs, null);
                }
            }
        }

        private void begin(long startMs, @Nullable A others) {
            if (isOpen(startMs)) {
                rows.begin(record, from(startMs), others);
            }
        }

        private void beginRight() {
            ValueAndTimestamp<A> later = around;
            if (!starts.contains(timestamp + 1) && later != null && later.timestamp() > timestamp) {
                rows.begin(record, from(timestamp + 1), later);
            }
        }

        /** Returns whether a window is open, and reports the record as late for it if not. */
        private boolean isOpen(long startMs) {
            if (startMs + sizeMs() >= closeMs) {
                return true;
            }
            rows.dropAsLate(record, "window " + shown(from(startMs)), closeMs);
            return false;
        }
    }
}
