package io.streamwright.change.deploy;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.change.replay.Replay;
import io.streamwright.control.Partitioning;
import io.streamwright.control.StoreRecord;
import io.streamwright.log.KeyPartitioner;
import io.streamwright.topology.RowKind;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Sends replayed records to the tasks to which rescales have moved their keys with the default partitioner.
 *
 * <p><b>Rule: a key is hashed as that of the row which its record is for</b>, so without the windows that the partitioner has not seen.
 *
 * <p>Immutable.
 */
public final class ReplayPlacement {
    private final Map<String, StoreRecord> stores;
    private final Map<String, Integer> partitions;
    private final Set<String> grownTopics = new HashSet<>();
    private final Map<String, Integer> recordedWindowBytes = new HashMap<>();

    /** For responses, and for inputs that an earlier release has recorded. The least counts, since later stores may add windows. */
    private final Map<String, Integer> leastWindowBytes = new HashMap<>();

    /** By the topic of a foreign-key join's subscriptions. */
    private final Map<String, StoreRecord> leftTables = new HashMap<>();

    /** Takes the recorded stores, and the partition counts of further topics whose keys have moved. */
    public ReplayPlacement(Map<String, StoreRecord> stores, Map<String, Integer> others) {
        this.stores = stores;
        this.partitions = new HashMap<>(others);
        for (StoreRecord store : stores.values()) {
            hashedInputs(store).forEach((input, count) -> partitions.merge(input, count, Math::max));
            if (!store.isOrphaned()) {
                store.partitioning().ifPresent(rows -> noteKeys(store, rows));
            }
        }
    }

    private void noteKeys(StoreRecord store, Partitioning rows) {
        grownTopics.addAll(grownInputs(store));
        recordedWindowBytes.putAll(rows.windowedInputs());
        Sets.filter(rows.keyedBy(), topic -> !RecordedKinds.hasResponses(topic))
                .forEach(topic -> leastWindowBytes.merge(topic, rows.windowBytes(), Math::min));

        StoreRecord left = stores.get(rows.subscribers());
        if (left != null && rows.kind() == RowKind.SUBSCRIPTIONS) {
            Sets.filter(rows.keyedBy(), RecordedKinds::hasSubscriptions).forEach(topic -> leftTables.put(topic, left));

            responsesTo(left).forEach(topic -> leastWindowBytes.merge(topic, windowBytesOfResults(left), Math::min));
        }
    }

    private static Stream<String> responsesTo(StoreRecord left) {
        return left.partitioning().stream()
                .flatMap(rows -> rows.keyedBy().stream())
                .filter(RecordedKinds::hasResponses);
    }

    private static int windowBytesOfResults(StoreRecord store) {
        return store.partitioning()
                .map(rows -> rows.windowBytes() + rows.kind().windowBytes())
                .orElse(0);
    }

    private Optional<StoreRecord> rescaledStore(String name) {
        return Optional.ofNullable(stores.get(name))
                .filter(store -> !grownInputs(store).isEmpty());
    }

    private static Set<String> grownInputs(StoreRecord store) {
        return Sets.intersection(
                store.partitioning().map(Partitioning::keyedBy).orElse(Set.of()),
                store.grown().keySet());
    }

    private static Map<String, Integer> hashedInputs(StoreRecord store) {
        return Maps.filterKeys(store.inputs(), input -> store.grown().getOrDefault(input, false));
    }

    /** Returns whether a rescale has placed the rows for a record by a rule that is not recorded. */
    public boolean lacksRuleFor(String topic, String holder) {
        Optional<StoreRecord> rescaled = rescaledStore(holder);
        if (rescaled.isPresent()) {
            return hashedInputs(rescaled.get()).isEmpty();
        }
        return Stream.concat(
                        Stream.of(topic),
                        Stream.ofNullable(leftTables.get(topic)).flatMap(ReplayPlacement::responsesTo))
                .anyMatch(each -> grownTopics.contains(each) && !partitions.containsKey(each));
    }

    public Replay place(Replay replay) {
        Replay moved = withKeyMoved(replay);
        StoreRecord left = leftTables.get(replay.source().topic());
        if (left == null || !replay.holder().isEmpty()) {
            return moved;
        }
        return responsesTo(left)
                .flatMap(topic -> Stream.ofNullable(partitions.get(topic)))
                .findFirst()
                .map(count -> moved.withSubscriberIn(key -> partitionOf(key, windowBytesOfResults(left), count)))
                .orElse(moved);
    }

    private Replay withKeyMoved(Replay replay) {
        String topic = replay.source().topic();
        Optional<StoreRecord> rescaled = rescaledStore(replay.holder());
        // The dead letter of a held record may name any input of its task.
        Integer count = rescaled.isPresent()
                ? hashedInputs(rescaled.get()).values().stream()
                        .reduce(Math::max)
                        .orElse(null)
                : partitions.get(topic);
        byte[] key = replay.record().key();
        StoreRecord holder = stores.get(replay.holder());
        int windowBytes = holder == null
                ? recordedWindowBytes.getOrDefault(topic, leastWindowBytes.getOrDefault(topic, 0))
                : windowBytesOfResults(holder);
        return count == null || key == null ? replay : replay.movedTo(partitionOf(key, windowBytes, count));
    }

    private static int partitionOf(byte[] key, int windowBytes, int count) {
        return KeyPartitioner.partition(Partitioning.withoutWindow(key, windowBytes), count);
    }
}
