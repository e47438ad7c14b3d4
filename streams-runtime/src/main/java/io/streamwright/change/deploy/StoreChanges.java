package io.streamwright.change.deploy;

import com.google.common.collect.Maps;
import com.google.common.collect.Multimap;
import io.streamwright.control.RecordedState;
import io.streamwright.control.StateDescription;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Which stores a deployment keeps, adds and removes. A store that is neither kept nor new returns.
 *
 * @param now those of the starting topology whose rows survive a restart
 * @param added those without a record or rows in a changelog
 * @param doubtful such stores that count as kept, because the application may have run with them and without a record
 * @param consumed the source nodes with a committed offset above 0, and their topics
 */
record StoreChanges(
        RecordedState before,
        Map<String, StateDescription> now,
        Set<String> added,
        Set<String> doubtful,
        Multimap<String, String> consumed,
        Set<String> existingTopics) {

    boolean isDescribed(String store) {
        return now.containsKey(store);
    }

    boolean isNew(String store) {
        return added.contains(store);
    }

    boolean isKept(String store) {
        return isDescribed(store)
                && !isNew(store)
                && recorded(store).filter(StateDescription::isOrphaned).isEmpty();
    }

    boolean isAddedOrRemoved(String store) {
        return isDescribed(store) ? !isKept(store) : before.descriptions().containsKey(store);
    }

    /** Returns whether a store may have rows when its task opens, also from a source topic that restores it. */
    boolean mayHaveRows(String store) {
        StateDescription next = now.get(store);
        return next != null && (!isNew(store) || consumed.containsValue(next.topic()));
    }

    /** The record forgets a store without a changelog when it is removed, but its files stay. */
    boolean mayHaveLocalRows(String store) {
        return Objects.requireNonNull(now.get(store)).topic().isEmpty();
    }

    boolean lacksChangelog(String store) {
        return !existingTopics.contains(Objects.requireNonNull(now.get(store)).topic());
    }

    boolean hasConsumed(String sourceNode) {
        return consumed.containsKey(sourceNode);
    }

    /** Returns whether the results of a store are known to have reached a topic. */
    boolean reached(String store, String output) {
        return isKept(store)
                && recorded(store).filter(old -> old.outputs().contains(output)).isPresent();
    }

    /** Returns whether they are known to have reached none of some topics. Records without a partitioning may lack the outputs. */
    boolean reachedNoneOf(String store, List<String> outputs) {
        if (isNew(store) && mayHaveRows(store)) { // from its source topic, perhaps in place of another store
            return !before.isEmpty() && before.stores().keySet().stream().allMatch(old -> reachedNoneOf(old, outputs));
        }
        return recorded(store)
                .filter(old -> old.partitioning().isPresent() && Collections.disjoint(old.outputs(), outputs))
                .isPresent();
    }

    /** Returns whether this deployment removes a store whose results reached one of some topics. */
    boolean removesWriterOf(String store, List<String> outputs) {
        StateDescription old = removed().get(store);
        return old != null && !Collections.disjoint(old.outputs(), outputs);
    }

    private Map<String, StateDescription> removed() {
        return Maps.filterKeys(before.storesInUse(), store -> !isDescribed(store));
    }

    private Optional<StateDescription> recorded(String store) {
        return Optional.ofNullable(before.descriptions().get(store));
    }
}
