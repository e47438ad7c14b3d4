package io.streamwright.testing.oracle;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The meaning of the stateful operators, computed over complete inputs. It uses nothing of the library. */
final class Batch {
    private Batch() {}

    /** A record; a null value deletes a table's row. */
    record Event(String key, Long value, long timestamp) {
        @Override
        public String toString() {
            return "(" + key + "," + value + ")@" + timestamp;
        }
    }

    /** A table's key, with its window if it has one. */
    record RowKey(String name, long startMs, long endMs) {
        RowKey(String name) {
            this(name, -1, -1);
        }

        @Override
        public String toString() {
            return startMs < 0 ? name : name + "[" + startMs + "," + endMs + "]";
        }
    }

    enum Join {
        INNER,
        LEFT,
        OUTER;

        boolean keeps(Long left, Long right) {
            return left == null ? this == OUTER : right != null || this != INNER;
        }
    }

    static Map<RowKey, Long> latest(List<Event> events) {
        Map<RowKey, Long> rows = new HashMap<>();
        events.forEach(event -> rows.compute(new RowKey(event.key), (key, old) -> event.value));
        return rows;
    }

    /** Adds the value of each event to all of its groups. */
    static Map<RowKey, Long> sum(List<Event> events, Function<Event, Stream<RowKey>> groups) {
        Map<RowKey, Long> rows = new HashMap<>();
        events.forEach(event -> groups.apply(event).forEach(key -> rows.merge(key, event.value, Long::sum)));
        return rows;
    }

    static Stream<RowKey> hoppingWindows(Event event, long sizeMs, long advanceMs) {
        return LongStream.rangeClosed(event.timestamp - sizeMs + 1, event.timestamp)
                .filter(start -> start % advanceMs == 0)
                .mapToObj(start -> new RowKey(event.key, start, start + sizeMs));
    }

    /** A sliding window ends at each record of the key, and one starts right after each. */
    static Stream<RowKey> slidingWindows(Event event, List<Event> all, long sizeMs) {
        return timesOf(event.key, all).stream()
                .flatMap(time -> Stream.of(time - sizeMs, time + 1))
                .distinct()
                .filter(start -> start <= event.timestamp && event.timestamp <= start + sizeMs)
                .map(start -> new RowKey(event.key, start, start + sizeMs));
    }

    static RowKey session(Event event, List<Event> all, long gapMs) {
        NavigableSet<Long> times = timesOf(event.key, all);
        long start = event.timestamp;
        while (times.ceiling(start - gapMs) < start) {
            start = times.lower(start);
        }
        long end = event.timestamp;
        while (times.floor(end + gapMs) > end) {
            end = times.higher(end);
        }
        return new RowKey(event.key, start, end);
    }

    private static NavigableSet<Long> timesOf(String key, List<Event> events) {
        return events.stream()
                .filter(event -> event.key.equals(key))
                .map(Event::timestamp)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Maps each row; null removes it. */
    static Map<RowKey, Long> map(Map<RowKey, Long> rows, BiFunction<RowKey, Long, Long> mapper) {
        Map<RowKey, Long> mapped = new HashMap<>(rows);
        rows.keySet().forEach(key -> mapped.compute(key, mapper));
        return mapped;
    }

    static Map<RowKey, Long> join(
            Join type, Map<RowKey, Long> left, Map<RowKey, Long> right, BinaryOperator<Long> joiner) {
        return Stream.concat(left.keySet().stream(), right.keySet().stream())
                .distinct()
                .filter(key -> type.keeps(left.get(key), right.get(key)))
                .collect(Collectors.toMap(key -> key, key -> joiner.apply(left.get(key), right.get(key))));
    }

    static List<Event> join(
            Join type, List<Event> left, List<Event> right, long withinMs, BinaryOperator<Long> joiner) {
        List<Event> results = new ArrayList<>();
        for (Event one : left) {
            List<Event> partners = near(one, right, withinMs);
            partners.forEach(other -> results.add(new Event(
                    one.key, joiner.apply(one.value, other.value), Math.max(one.timestamp, other.timestamp))));
            if (partners.isEmpty() && type != Join.INNER) {
                results.add(new Event(one.key, joiner.apply(one.value, null), one.timestamp));
            }
        }
        for (Event other : right) {
            if (type == Join.OUTER && near(other, left, withinMs).isEmpty()) {
                results.add(new Event(other.key, joiner.apply(null, other.value), other.timestamp));
            }
        }
        return results;
    }

    static List<Event> unanswered(List<Event> asked, List<Event> answers, long withinMs) {
        return asked.stream()
                .filter(one -> near(one, answers, withinMs).stream().allMatch(other -> other.timestamp < one.timestamp))
                .toList();
    }

    private static List<Event> near(Event event, List<Event> others, long withinMs) {
        return others.stream()
                .filter(other -> other.key.equals(event.key) && Math.abs(other.timestamp - event.timestamp) <= withinMs)
                .toList();
    }
}
