package io.streamwright.shadow;

import com.google.common.collect.Maps;
import com.google.common.collect.PeekingIterator;
import com.google.common.collect.Sets;
import io.streamwright.shadow.ComparedOutput.Finding;
import io.streamwright.shadow.Fingerprint.Age;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Compares the records that the two sides have for one key, or their occurrences of one event. Confined to one thread. */
final class KeyComparison {
    /** Further values of a key are left out, which can only leave it undecided. */
    private static final int MAX_RECENT_VALUES = 100_000;

    private static final int MAX_TIMESTAMPS = 10_000;

    private final Side original = new Side();
    private final Side shadow = new Side();
    private final boolean isEvent;
    private final boolean mayRepeat;

    /** Takes the next fingerprint, and all that follow with the same id. */
    KeyComparison(PeekingIterator<Fingerprint> sorted, boolean mayRepeat) {
        this.mayRepeat = mayRepeat;
        Fingerprint first = sorted.peek();
        isEvent = first.isEvent();
        while (sorted.hasNext() && sorted.peek().hasIdOf(first)) {
            Fingerprint print = sorted.next();
            (print.place().isCopy() ? shadow : original).add(print);
        }
    }

    /** Returns the counts that are not zero. */
    Map<Finding, Long> findings() {
        long due = Math.max(original.dueRecords - repeats(), shadow.dueRecords);
        if (due == 0) {
            return Map.of();
        }
        if (!isEvent) {
            return Map.of(compareValues(), 1L);
        }
        long matched = Math.min(due, Math.min(original.records, shadow.records));
        Finding ofRest = shadow.records < original.records ? Finding.MISSING_IN_SHADOW : Finding.MISSING_IN_ORIGINAL;
        return Maps.filterValues(Map.of(Finding.AGREES, matched, ofRest, due - matched), count -> count > 0);
    }

    /** Returns how often the original has written an event again with the same timestamp, and the shadow has not. */
    long repeats() {
        return isEvent && mayRepeat ? Math.max(0, original.dueRepeats - shadow.dueRepeats) : 0;
    }

    /** Returns for how many timestamps a changing key has had different values on the two sides, since they last agreed. */
    long conflicts() {
        return commonTimestamps().takeWhile(timestamp -> !agreesAt(timestamp)).count();
    }

    /** Returns whether both sides have given the key the same value for a timestamp during the wait. */
    boolean changesInStep() {
        long sinceMs = lastOfOriginal().map(print -> print.place().timestamp()).orElse(Long.MAX_VALUE);
        return commonTimestamps().takeWhile(timestamp -> timestamp >= sinceMs).anyMatch(this::agreesAt);
    }

    /** Returns the newest first, and none unless the key has changed during the wait. */
    private Stream<Long> commonTimestamps() {
        return isEvent || (original.recent.isEmpty() && shadow.recent.isEmpty())
                ? Stream.empty()
                : original.byTimestamp.descendingKeySet().stream().filter(shadow.byTimestamp::containsKey);
    }

    private boolean agreesAt(long timestamp) {
        return Objects.equals(original.byTimestamp.get(timestamp), shadow.byTimestamp.get(timestamp));
    }

    private Finding compareValues() {
        // Writing nothing equals a tombstone only if the shadow did not start with the row.
        if (shadow.records == 0 && original.hadEarlyRow) {
            return Finding.MISSING_IN_SHADOW;
        }
        if (!Collections.disjoint(original.values(), shadow.values())) {
            return Finding.AGREES;
        }
        // Caches may skip any value of a key that changes, but never all of them.
        if (original.records > 0 && shadow.records > 0 && !(original.recent.isEmpty() && shadow.recent.isEmpty())) {
            return Finding.UNDECIDED;
        }
        if (shadow.isAbsent()) {
            return Finding.MISSING_IN_SHADOW;
        }
        return original.isAbsent() ? Finding.MISSING_IN_ORIGINAL : Finding.DIFFERS;
    }

    Optional<Fingerprint> lastOfOriginal() {
        return original.last();
    }

    Optional<Fingerprint> lastOfShadow() {
        return shadow.last();
    }

    private static final class Side {
        /** The last record before the wait, in each partition. A key has several after a rescale. */
        private final Map<Integer, Fingerprint> lastByPartition = new TreeMap<>();

        private final Set<Long> recent = new HashSet<>();
        /** The last value for each of the newest timestamps. */
        private final NavigableMap<Long, Long> byTimestamp = new TreeMap<>();

        private long records;
        private long dueRepeats;
        private long dueRecords;
        private boolean hadEarlyRow;

        void add(Fingerprint print) {
            Age age = print.place().age();
            records++;
            if (byTimestamp.put(print.place().timestamp(), print.value()) != null) {
                dueRepeats += age == Age.DUE ? 1 : 0;
            } else if (byTimestamp.size() > MAX_TIMESTAMPS) {
                byTimestamp.pollFirstEntry();
            }
            if (age == Age.EARLY) {
                hadEarlyRow = print.value() != Fingerprint.ABSENT;
            }
            dueRecords += age == Age.DUE ? 1 : 0;
            if (age == Age.EARLY || age == Age.DUE) {
                lastByPartition.put(print.place().partition(), print);
            } else if ((age == Age.RECENT || lastByPartition.isEmpty()) && recent.size() < MAX_RECENT_VALUES) {
                recent.add(print.value());
            }
        }

        Optional<Fingerprint> last() {
            return lastByPartition.values().stream()
                    .reduce((one, next) ->
                            next.place().timestamp() < one.place().timestamp() ? one : next);
        }

        /** Returns the values that the key has had since the wait began. */
        Set<Long> values() {
            return Sets.union(recent, Set.of(last().map(Fingerprint::value).orElse(Fingerprint.ABSENT)));
        }

        boolean isAbsent() {
            return values().equals(Set.of(Fingerprint.ABSENT));
        }
    }
}
