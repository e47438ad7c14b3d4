package io.streamwright.examples.quakes;

import io.streamwright.examples.Topics;
import io.streamwright.examples.quakes.QuakeResults.Span;
import io.streamwright.log.LogClient;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.serialization.Serdes;

/** Computes the expected results directly from the complete input. Not thread-safe. */
final class BatchQuakes {
    private static final long DAY_MS = QuakesTopology.DAY.toMillis();

    /** The quakes of each partition, in offset order. */
    private final Map<Integer, List<Quake>> known = new LinkedHashMap<>();

    void add(int partition, Quake quake) {
        known.computeIfAbsent(partition, _ -> new ArrayList<>()).add(quake);
    }

    /** Returns the quakes on the input topic. */
    static BatchQuakes read(LogClient log) {
        BatchQuakes quakes = new BatchQuakes();
        Topics.forEach(
                log,
                QuakesTopology.LINES,
                Serdes.String(),
                Serdes.String(),
                record -> quakes.add(
                        record.partition(), Quake.parse(record.value()).orElseThrow()));
        return quakes;
    }

    int count() {
        return known.values().stream().mapToInt(List::size).sum();
    }

    /** Returns the number of quakes per day, keyed by the day's start time. */
    SortedMap<Long, Long> countOfDays() {
        SortedMap<Long, Long> days = new TreeMap<>();
        known.values().forEach(quakes -> quakes.forEach(quake -> days.merge(startOfDay(quake), 1L, Long::sum)));
        return days;
    }

    QuakeResults results() {
        SortedMap<Span, Quake> strongest = new TreeMap<>();
        SortedMap<Span, Swarm> swarms = new TreeMap<>();
        SortedMap<Span, Long> finalCounts = new TreeMap<>();
        for (List<Quake> quakes : known.values()) {
            quakes.forEach(quake -> strongest.merge(dayOf(quake), quake, Quake::stronger));
            swarms.putAll(swarms(quakes));
            finalCounts.putAll(finalCounts(quakes));
        }
        return new QuakeResults(strongest, swarms, finalCounts);
    }

    private static long startOfDay(Quake quake) {
        return quake.timeMs() - quake.timeMs() % DAY_MS;
    }

    private static Span dayOf(Quake quake) {
        long start = startOfDay(quake);
        return new Span(quake.region(), start, start + DAY_MS);
    }

    private static SortedMap<Span, Swarm> swarms(List<Quake> quakes) {
        SortedMap<Span, Swarm> swarms = new TreeMap<>();
        Map<String, Span> latest = new LinkedHashMap<>();
        List<Quake> byTime = new ArrayList<>(quakes);
        byTime.sort(Comparator.comparingLong(Quake::timeMs));
        for (Quake quake : byTime) {
            Span before = latest.get(quake.region());
            Span span = new Span(quake.region(), quake.timeMs(), quake.timeMs());
            Swarm swarm = Swarm.NONE;
            if (before != null && quake.timeMs() - before.endMs() <= QuakesTopology.GAP.toMillis()) {
                span = new Span(quake.region(), before.startMs(), quake.timeMs());
                swarm = Objects.requireNonNull(swarms.remove(before));
            }
            swarms.put(span, swarm.plus(quake));
            latest.put(quake.region(), span);
        }
        return swarms;
    }

    /** Counts quakes per closed daily window, dropping those that arrive after the grace period. */
    private static SortedMap<Span, Long> finalCounts(List<Quake> quakes) {
        SortedMap<Span, Long> counts = new TreeMap<>();
        long streamTime = Long.MIN_VALUE;
        for (Quake quake : quakes) {
            streamTime = Math.max(streamTime, quake.timeMs());
            if (!isClosed(dayOf(quake), streamTime)) {
                counts.merge(dayOf(quake), 1L, Long::sum);
            }
        }
        long end = streamTime;
        counts.keySet().removeIf(day -> !isClosed(day, end));
        return counts;
    }

    private static boolean isClosed(Span day, long streamTime) {
        return day.endMs() + QuakesTopology.GRACE_OF_FINAL_COUNTS.toMillis() <= streamTime;
    }
}
