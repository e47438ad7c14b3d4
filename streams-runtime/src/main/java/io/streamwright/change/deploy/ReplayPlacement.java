package io.streamwright.change.deploy;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.change.replay.Replay;
import io.streamwright.control.Partitioning;
import io.streamwright.control.StateDescription;
import io.streamwright.migration.RecordedKinds;
import io.streamwright.topology.RowKind;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Sends replayed records to the tasks to which rescales have moved their keys with the default partitioner.
 *
 * <p><b>Rule: a key is hashed as that of the row which its record is for</b>, so without the windows that the partitioner has not seen.
 *
 * <p><b>Rule: a record with an offset follows its own input, and any other follows the largest input that reaches its holder</b>, as the
 * holder's rows do. The dead letter of such a record names an arbitrary input of its task.
 *
 * <p>Immutable.
 */
public final class ReplayPlacement {
    private final Map<String, StateDescription> stores;
    private final Map<String, Integer> partitions;
    private final Set<String> grownTopics = new HashSet<>();
    private final Map<String, Integer> recordedWindowBytes = new HashMap<>();

    /** For responses, and for inputs whose windows are not on record. The least counts, since later stores may add windows. */
    private final Map<String, Integer> leastWindowBytes = new HashMap<>();

    /** By the topic of a foreign-key join's subscriptions. */
    private final Map<String, StateDescription> leftTables = new HashMap<>();

    /** Takes the recorded stores, and the partition counts of further topics whose keys have moved. */
    public ReplayPlacement(Map<String, StateDescription> stores, Map<String, Integer> others) {
        this.stores = stores;
        this.partitions = new HashMap<>(others);
        for (StateDescription store : stores.values()) {
            hashedInputs(store).forEach((input, count) -> partitions.merge(input, count, Math::max));
            if (!store.isOrphaned()) {
                store.partitioning().ifPresent(rows -> noteKeys(store, rows));
            }
        }
    }

    private void noteKeys(StateDescription store, Partitioning rows) {
        grownTopics.addAll(grownInputs(store));
        recordedWindowBytes.putAll(rows.windowedInputs());
        Sets.filter(rows.keyedBy(), topic -> !RecordedKinds.hasResponses(topic))
                .forEach(topic -> leastWindowBytes.merge(topic, rows.windowBytes(), Math::min));

        StateDescription left = stores.get(rows.subscribers());
        if (left != null && rows.kind() == RowKind.SUBSCRIPTIONS) {
            Sets.filter(rows.keyedBy(), RecordedKinds::hasSubscriptions).forEach(topic -> leftTables.put(topic, left));

            responsesTo(left).forEach(topic -> leastWindowBytes.merge(topic, windowBytesOfResults(left), Math::min));
        }
    }

    private static Stream<String> responsesTo(StateDescription left) {
        return left.partitioning().stream()
                .flatMap(rows -> rows.keyedBy().stream())
                .filter(RecordedKinds::hasResponses);
    }

    private static int windowBytesOfResults(StateDescription store) {
        return store.partitioning()
                .map(rows -> rows.windowBytes() + rows.kind().windowBytes())
                .orElse(0);
    }

    private static Set<String> grownInputs(StateDescription store) {
        return Sets.intersection(
                store.partitioning().map(Partitioning::keyedBy).orElse(Set.of()),
                store.grown().keySet());
    }

    private static Map<String, Integer> hashedInputs(StateDescription store) {
        return Maps.filterKeys(store.inputs(), input -> store.grown().getOrDefault(input, false));
    }

    /**
     * Returns whether a rescale has placed the rows for a record by a rule that is not recorded.
     *
     * @param offset negative if the record has none
     */
    public boolean lacksRuleFor(String topic, long offset, String holder) {
        List<String> inputs = placingInputs(topic, offset, holder);
        return (inputs.stream().anyMatch(grownTopics::contains)
                        && inputs.stream()
                                .allMatch(input -> hashedCount(input, holder).isEmpty()))
                || (holder.isEmpty()
                        && Stream.ofNullable(leftTables.get(topic))
                                .flatMap(ReplayPlacement::responsesTo)
                                .anyMatch(each -> grownTopics.contains(each) && !partitions.containsKey(each)));
    }

    /** Returns the inputs whose partitions a record follows. They have the same number of partitions. */
    private List<String> placingInputs(String topic, long offset, String holder) {
        StateDescription store = stores.get(holder);
        if (store == null) {
            return List.of(topic);
        }
        Set<String> keyedBy = store.partitioning().map(Partitioning::keyedBy).orElse(Set.of());
        Map<String, Integer> counts = Maps.filterKeys(store.inputs(), keyedBy::contains);
        return counts.isEmpty() || (offset >= 0 && counts.containsKey(topic))
                ? List.of(topic)
                : List.copyOf(Maps.filterValues(counts, Collections.max(counts.values())::equals)
                        .keySet());
    }

    /** Returns the partition count of an input whose keys have moved by their hash. A holder's own record of that takes precedence. */
    private Optional<Integer> hashedCount(String input, String holder) {
        StateDescription store = stores.get(holder);
        Map<String, Integer> counts =
                store != null && grownInputs(store).contains(input) ? hashedInputs(store) : partitions;
        return Optional.ofNullable(counts.get(input));
    }

    public Replay place(Replay replay) {
        Replay moved = withKeyMoved(replay);
        StateDescription left = leftTables.get(replay.source().topic());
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
        byte[] key = replay.record().key();
        StateDescription holder = stores.get(replay.holder());
        int windowBytes = holder == null
                ? recordedWindowBytes.getOrDefault(topic, leastWindowBytes.getOrDefault(topic, 0))
                : windowBytesOfResults(holder);
        for (String input : placingInputs(topic, replay.record().offset(), replay.holder())) {
            Optional<Integer> count = hashedCount(input, replay.holder());
            if (key != null && count.isPresent()) {
                int target = partitionOf(key, windowBytes, count.get());
                // A task finds its replays by its inputs, and the named one may not reach that task.
                boolean hasTarget = holder == null || target < holder.inputs().getOrDefault(topic, 0);
                return (hasTarget ? replay : replay.from(input)).movedTo(target);
            }
        }
        return replay;
    }

    private static int partitionOf(byte[] key, int windowBytes, int count) {
        return Partitioning.partitionOf(key, windowBytes, count);
    }
}
