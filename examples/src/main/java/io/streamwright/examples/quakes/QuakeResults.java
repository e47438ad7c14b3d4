package io.streamwright.examples.quakes;

import io.streamwright.examples.Topics;
import io.streamwright.kstream.Windowed;
import io.streamwright.log.LogClient;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/**
 * The results of the quakes example.
 *
 * @param strongest the strongest quake per region and day
 * @param swarms the swarm per region and session
 * @param finalCounts the number of quakes per region and day, for closed windows only
 */
record QuakeResults(
        SortedMap<Span, Quake> strongest, SortedMap<Span, Swarm> swarms, SortedMap<Span, Long> finalCounts) {

    /** Reads the application's committed output. */
    static QuakeResults read(LogClient log) {
        return new QuakeResults(
                last(log, QuakesTopology.STRONGEST, QuakesTopology.REGION_AND_DAY, new QuakeSerde()),
                last(log, QuakesTopology.SWARMS, QuakesTopology.REGION_AND_TIME, Swarm.serde()),
                only(log, QuakesTopology.FINAL_COUNTS));
    }

    /** Returns the latest value of each key, applying tombstones. */
    private static <V> SortedMap<Span, V> last(
            LogClient log, String topic, Serde<Windowed<String>> keys, Serde<V> values) {
        SortedMap<Span, V> last = new TreeMap<>();
        Topics.lastValues(log, topic, keys, values).forEach((key, value) -> last.put(Span.of(key), value));
        return last;
    }

    /** Returns the value of each key, and fails if a key occurs twice. */
    private static SortedMap<Span, Long> only(LogClient log, String topic) {
        SortedMap<Span, Long> counts = new TreeMap<>();
        Topics.forEach(log, topic, QuakesTopology.REGION_AND_DAY, Serdes.Long(), record -> {
            Long before = counts.put(Span.of(record.key()), record.value());
            if (before != null) {
                throw new IllegalStateException("topic " + topic + " has two final counts of " + record.key());
            }
        });
        return counts;
    }

    /** Returns the final counts summed over all regions, keyed by the day's start time. */
    SortedMap<Long, Long> finalCountOfDays() {
        SortedMap<Long, Long> days = new TreeMap<>();
        for (Map.Entry<Span, Long> count : finalCounts.entrySet()) {
            days.merge(count.getKey().startMs(), count.getValue(), Long::sum);
        }
        return days;
    }

    /** A region and a window. The end is exclusive for a daily window and inclusive for a session. */
    record Span(String region, long startMs, long endMs) implements Comparable<Span> {
        private static final Comparator<Span> ORDER = Comparator.comparingLong(Span::startMs)
                .thenComparing(Span::region)
                .thenComparingLong(Span::endMs);

        static Span of(Windowed<String> key) {
            return new Span(key.key(), key.window().start(), key.window().end());
        }

        @Override
        public int compareTo(Span other) {
            return ORDER.compare(this, other);
        }
    }
}
