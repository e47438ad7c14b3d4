package io.streamwright.shadow;

import com.google.common.collect.BiMap;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashBiMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.common.collect.Table;
import io.streamwright.task.time.OperatorTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the next step that brings the operators of two applications to the same event time.
 *
 * <p>Equal offsets do not give equal times, because watermarks follow silent partitions by the wall clock. A window between the two times
 * would be emitted twice or never. So the slower side takes the time of the faster, which it could have reached by itself. Operators are
 * raised upstream first, so that their results are not late downstream. The same goes for the windows that a suppression has closed
 * because one of its inputs was idle.
 */
final class TimeAlignment {
    private static final Pattern GENERATED = Pattern.compile("\\d{10}");

    /** The floors of the next step, by partition and store. Both are empty when no step is left. */
    final Table<Integer, String, Long> forOriginal = HashBasedTable.create();

    final Table<Integer, String, Long> forShadow = HashBasedTable.create();

    /** The operators on whose time results depend, and that have no counterpart to agree with. */
    final Set<String> unmatched = new TreeSet<>();

    private final ReportedTimes original;
    private final ReportedTimes shadow;

    TimeAlignment(ReportedTimes original, ReportedTimes shadow) {
        this.original = original;
        this.shadow = shadow;
        List<Pair> pairs = pair(original, shadow);
        NavigableMap<Integer, List<Pair>> byDepth =
                pairs.stream().collect(Collectors.groupingBy(Pair::depth, TreeMap::new, Collectors.toList()));
        for (Map.Entry<Integer, List<Pair>> level : byDepth.entrySet()) {
            // A window that emits every update must close with the suppression behind it, which would emit it again.
            List<Pair> following = byDepth.tailMap(level.getKey(), false).values().stream()
                    .flatMap(List::stream)
                    .filter(Pair::emitsByTime)
                    .toList();
            if (following.stream().anyMatch(Pair::leadsWithoutTimestamp)) {
                level.getValue().stream()
                        .filter(pair -> !pair.hasLikeTimestamps())
                        .forEach(pair -> unmatched.add(pair.shadowStore));
            }
            level.getValue().stream()
                    .filter(pair -> !following.isEmpty() || pair.emitsByTime())
                    .forEach(this::align);
            if (!forOriginal.isEmpty() || !forShadow.isEmpty()) {
                return;
            }
        }
        pairs.stream().filter(this::holdsOtherWindows).forEach(pair -> unmatched.add(pair.shadowStore));
    }

    /** At equal times, a side can still have emitted more, if it once had a shorter grace. */
    private boolean holdsOtherWindows(Pair pair) {
        return pair.emitsByTime()
                && pair.isComparable()
                && !original.firstSuppressedMs(pair.originalStore).equals(shadow.firstSuppressedMs(pair.shadowStore));
    }

    /** Generated names shift when a topology changes, so they decide only among operators of one kind. */
    private static List<Pair> pair(ReportedTimes original, ReportedTimes shadow) {
        BiMap<String, String> matches = HashBiMap.create();
        Set<String> common = Sets.intersection(original.times.rowKeySet(), shadow.times.rowKeySet());
        Sets.filter(common, name -> !GENERATED.matcher(name).find()).forEach(name -> matches.put(name, name));
        SetMultimap<List<Object>, String> candidates = shadow.storesByKind(matches.keySet());
        original.storesByKind(matches.keySet()).asMap().forEach((kind, stores) -> {
            if (stores.size() == 1 && candidates.get(kind).size() == 1) {
                matches.put(Iterables.getOnlyElement(stores), Iterables.getOnlyElement(candidates.get(kind)));
            }
        });
        Sets.filter(common, name -> !matches.containsValue(name)).forEach(name -> matches.putIfAbsent(name, name));

        List<Pair> pairs = new ArrayList<>();
        original.times
                .rowMap()
                .forEach((store, times) -> pairs.add(
                        matches.containsKey(store)
                                ? new Pair(store, times, matches.get(store), shadow.times.row(matches.get(store)))
                                : new Pair(store, times, store, Map.of())));
        Sets.difference(shadow.times.rowKeySet(), matches.values())
                .forEach(store -> pairs.add(new Pair(store, Map.of(), store, shadow.times.row(store))));
        return pairs;
    }

    private void align(Pair pair) {
        if (pair.isComparable() && !(pair.emitsByTime() && reachesOtherOutputs(pair))) {
            pair.original.forEach((partition, one) -> {
                OperatorTime other = Objects.requireNonNull(pair.shadow.get(partition));
                raise(forOriginal.row(partition), pair.originalStore, one, other);
                raise(forShadow.row(partition), pair.shadowStore, other, one);
            });
        } else if (pair.emitsByTime() || pair.shadow.isEmpty()) {
            // A suppression shows any other difference of its window itself.
            unmatched.add(pair.shadowStore);
        }
    }

    private static void raise(Map<String, Long> floors, String store, OperatorTime own, OperatorTime other) {
        if (own.timeMs() < other.timeMs()) {
            floors.put(store, other.timeMs());
        }
        if (own.awaitedEndMs() >= 0 && own.awaitedEndMs() < other.awaitedEndMs()) {
            floors.put(OperatorTime.closedFloorOf(store), other.awaitedEndMs() - 1);
        }
    }

    /** An output that is before the operator on one side and behind it on the other would miss the held results, or get them twice. */
    private boolean reachesOtherOutputs(Pair pair) {
        return Sets.symmetricDifference(original.outputsOf(pair.originalStore), shadow.outputsOf(pair.shadowStore))
                .stream()
                .anyMatch(Sets.intersection(original.outputs, shadow.outputs)::contains);
    }

    /** The times of one operator on both sides, by partition. */
    private record Pair(
            String originalStore,
            Map<Integer, OperatorTime> original,
            String shadowStore,
            Map<Integer, OperatorTime> shadow) {
        private Stream<OperatorTime> all() {
            return Stream.concat(original.values().stream(), shadow.values().stream());
        }

        int depth() {
            return all().mapToInt(OperatorTime::depth).max().orElseThrow();
        }

        boolean emitsByTime() {
            return all().anyMatch(OperatorTime::emitsByTime);
        }

        boolean isComparable() {
            return original.keySet().equals(shadow.keySet())
                    && all().mapToInt(OperatorTime::rule).distinct().count() == 1
                    && hasLikeTimestamps();
        }

        /** A suppression that was empty at its start knows no timestamp, so only the operators before it can show other ones. */
        boolean leadsWithoutTimestamp() {
            return isComparable()
                    && (leadsWithoutTimestamp(original, shadow) || leadsWithoutTimestamp(shadow, original));
        }

        private static boolean leadsWithoutTimestamp(Map<Integer, OperatorTime> own, Map<Integer, OperatorTime> other) {
            return highest(own, OperatorTime::newestMs) < 0
                    && highest(own, OperatorTime::timeMs) > highest(other, OperatorTime::timeMs);
        }

        /** An original without any time takes no further record, so no time is too late for it. {@link HeldCheck} compares its timers. */
        boolean hasLikeTimestamps() {
            return original.values().stream().allMatch(time -> Math.max(time.timeMs(), time.newestMs()) < 0)
                    || shadow.isEmpty()
                    || (canReach(original, shadow) && canReach(shadow, original));
        }

        /**
         * New code may give records other timestamps. A time beyond all of them would make the next records late. An operator that has had no
         * record since its start goes by its time.
         */
        private static boolean canReach(Map<Integer, OperatorTime> own, Map<Integer, OperatorTime> other) {
            long timeMs = highest(own, OperatorTime::timeMs);
            long newestMs = highest(own, OperatorTime::newestMs);
            return (newestMs < 0 ? timeMs : newestMs) >= highest(other, OperatorTime::newestMs)
                    || Math.max(newestMs, timeMs) >= highest(other, OperatorTime::timeMs);
        }

        private static long highest(Map<Integer, OperatorTime> times, ToLongFunction<OperatorTime> part) {
            return times.values().stream().mapToLong(part).max().orElseThrow();
        }
    }
}
