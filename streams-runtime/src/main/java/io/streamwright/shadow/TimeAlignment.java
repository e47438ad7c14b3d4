package io.streamwright.shadow;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.common.collect.Table;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.input.SavedTimes;
import io.streamwright.task.time.OperatorTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the next step that brings the operators of two applications to the same event time.
 *
 * <p>Equal offsets do not give equal times, because watermarks follow silent partitions by the wall clock. A window between the two times
 * would be emitted twice or never. So the slower side takes the time of the faster, which it could have reached by itself. Operators are
 * raised upstream first, so that their results are not late downstream.
 */
final class TimeAlignment {
    /** The floors of the next step, by partition and store. Both are empty when no step is left. */
    final Table<Integer, String, Long> forOriginal = HashBasedTable.create();

    final Table<Integer, String, Long> forShadow = HashBasedTable.create();

    /** The operators that emit results by time, and have no counterpart to agree with. */
    final Set<String> unmatched = new TreeSet<>();

    TimeAlignment(
            Set<String> stores,
            Map<TopicPartition, OffsetAndMetadata> ofOriginal,
            Map<TopicPartition, OffsetAndMetadata> ofShadow) {
        Table<String, Integer, OperatorTime> original = read(stores, ofOriginal);
        Table<String, Integer, OperatorTime> shadow = read(stores, ofShadow);
        NavigableMap<Integer, List<Pair>> byDepth = pair(original, shadow).stream()
                .collect(Collectors.groupingBy(Pair::depth, TreeMap::new, Collectors.toList()));
        for (Map.Entry<Integer, List<Pair>> level : byDepth.entrySet()) {
            // A window that emits every update must close with the suppression behind it, which would emit it again.
            boolean isFollowed = byDepth.tailMap(level.getKey(), false).values().stream()
                    .flatMap(List::stream)
                    .anyMatch(Pair::emitsByTime);
            level.getValue().stream()
                    .filter(pair -> isFollowed || pair.emitsByTime())
                    .forEach(this::align);
            if (!forOriginal.isEmpty() || !forShadow.isEmpty()) {
                break;
            }
        }
    }

    private Table<String, Integer, OperatorTime> read(
            Set<String> stores, Map<TopicPartition, OffsetAndMetadata> offsets) {
        Table<String, Integer, OperatorTime> times = HashBasedTable.create();
        offsets.forEach((input, offset) -> {
            SavedTimes saved = CommittedTime.decode(offset.metadata()).saved();
            Map<String, OperatorTime> ofTask = new HashMap<>();
            stores.forEach(store -> OperatorTime.in(saved, store).ifPresent(time -> ofTask.put(store, time)));
            times.column(input.partition()).putAll(ofTask);
            if (ofTask.size() != saved.get(OperatorTime.COUNT)) {
                unmatched.add("those behind " + input.topic() + ", whose times do not fit into the offset metadata");
            }
        });
        return times;
    }

    /** Generated names shift when a topology changes. So the name decides only among operators with the same depth and rule. */
    private static List<Pair> pair(
            Table<String, Integer, OperatorTime> original, Table<String, Integer, OperatorTime> shadow) {
        List<Pair> pairs = new ArrayList<>();
        Map<String, Map<Integer, OperatorTime>> theirs = new HashMap<>(original.rowMap());
        Map<String, Map<Integer, OperatorTime>> ours = new HashMap<>(shadow.rowMap());
        SetMultimap<List<Integer>, String> candidates = storesByKind(shadow);
        storesByKind(original).asMap().forEach((kind, stores) -> {
            if (stores.size() == 1 && candidates.get(kind).size() == 1) {
                String one = Iterables.getOnlyElement(stores);
                String other = Iterables.getOnlyElement(candidates.get(kind));
                pairs.add(new Pair(one, original.row(one), other, shadow.row(other)));
                theirs.remove(one);
                ours.remove(other);
            }
        });
        for (String store : Sets.union(theirs.keySet(), ours.keySet())) {
            pairs.add(new Pair(store, theirs.getOrDefault(store, Map.of()), store, ours.getOrDefault(store, Map.of())));
        }
        return pairs;
    }

    private static SetMultimap<List<Integer>, String> storesByKind(Table<String, Integer, OperatorTime> times) {
        SetMultimap<List<Integer>, String> stores = HashMultimap.create();
        times.cellSet()
                .forEach(cell -> stores.put(
                        List.of(cell.getValue().depth(), cell.getValue().rule()), cell.getRowKey()));
        return stores;
    }

    private void align(Pair pair) {
        if (pair.isComparable()) {
            pair.original.forEach((partition, one) -> {
                long otherMs =
                        Objects.requireNonNull(pair.shadow.get(partition)).timeMs();
                if (one.timeMs() < otherMs) {
                    forOriginal.put(partition, pair.originalStore, otherMs);
                } else if (otherMs < one.timeMs()) {
                    forShadow.put(partition, pair.shadowStore, one.timeMs());
                }
            });
        } else if (pair.emitsByTime()) {
            unmatched.add(pair.shadowStore);
        }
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
                    && canReach(original, shadow)
                    && canReach(shadow, original);
        }

        /** New code may give records other timestamps. A time beyond all of them would make the next records late. */
        private static boolean canReach(Map<Integer, OperatorTime> own, Map<Integer, OperatorTime> other) {
            long newestMs = highest(own, OperatorTime::newestMs);
            return newestMs >= highest(other, OperatorTime::newestMs)
                    || Math.max(newestMs, highest(own, OperatorTime::timeMs)) >= highest(other, OperatorTime::timeMs);
        }

        private static long highest(Map<Integer, OperatorTime> times, ToLongFunction<OperatorTime> part) {
            return times.values().stream().mapToLong(part).max().orElseThrow();
        }
    }
}
