package io.streamwright.change.deploy;

import com.google.common.collect.Maps;
import com.google.common.collect.Multimap;
import com.google.common.collect.Sets;
import io.streamwright.change.input.InputReaders;
import io.streamwright.control.GeneratedNames;
import io.streamwright.control.StoreRecord;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Which stores a deployment keeps, adds and removes. A store that is neither kept nor new returns.
 *
 * @param before the recorded stores
 * @param now those of the starting topology whose rows survive a restart
 * @param added those without a record or rows in a changelog
 * @param doubtful such stores that count as kept, because the application may have run with them and without a record
 * @param consumed the source nodes with a committed offset above 0, and their topics
 * @param missingChangelogs those that did not exist when this deployment began
 */
record StoreChanges(
        Map<String, StoreRecord> before,
        Map<String, StoreRecord> now,
        Set<String> added,
        Set<String> doubtful,
        Multimap<String, String> consumed,
        Set<String> existingTopics,
        Set<String> missingChangelogs) {

    boolean isDescribed(String store) {
        return now.containsKey(store);
    }

    boolean isNew(String store) {
        return added.contains(store);
    }

    boolean isKept(String store) {
        return isDescribed(store)
                && !isNew(store)
                && recorded(store).filter(StoreRecord::isOrphaned).isEmpty();
    }

    boolean isAddedOrRemoved(String store) {
        return isDescribed(store) ? !isKept(store) : before.containsKey(store);
    }

    /** Returns whether a store may have rows when its task opens, also from a source topic that restores it. */
    boolean mayHaveRows(String store) {
        StoreRecord next = now.get(store);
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

    Optional<Ancestry> ancestryOf(String store) {
        return recorded(store).flatMap(Ancestry::in);
    }

    /** Returns whether a store of a derived table is known to have got another operator, or other ones before it. */
    boolean hasOtherOperators(String store) {
        StoreRecord next = Objects.requireNonNull(now.get(store));
        return ancestryOf(store)
                .filter(old ->
                        !Ancestry.in(next).equals(Optional.of(old)) || DslMethods.differ(before.get(store), next))
                .isPresent();
    }

    /** Returns whether the results of a store are known to have reached a topic. */
    boolean reached(String store, String output) {
        return isKept(store)
                && recorded(store).filter(old -> old.outputs().contains(output)).isPresent();
    }

    /** Returns whether they are known to have reached none of some topics. Records without a partitioning may lack the outputs. */
    boolean reachedNoneOf(String store, List<String> outputs) {
        if (isNew(store) && mayHaveRows(store)) { // from its source topic, perhaps in place of another store
            return !before.isEmpty()
                    && Maps.filterValues(before, StoreRecord::isStore).keySet().stream()
                            .allMatch(old -> reachedNoneOf(old, outputs));
        }
        return recorded(store)
                .filter(old -> old.partitioning().isPresent() && Collections.disjoint(old.outputs(), outputs))
                .isPresent();
    }

    /** Returns whether this deployment removes a store whose results reached one of some topics. */
    boolean removesWriterOf(String store, List<String> outputs) {
        StoreRecord old = removed().get(store);
        return old != null && !Collections.disjoint(old.outputs(), outputs);
    }

    /** Returns whether a store that this deployment removes may have been the same operator's. */
    boolean mayReplaceAnother(String store, Ancestry ancestry) {
        StoreRecord next = Objects.requireNonNull(now.get(store));
        return Maps.filterKeys(removed(), old -> !hasOtherSuccessor(old, store)).values().stream()
                .filter(old -> !Collections.disjoint(old.sources(), next.sources()))
                .anyMatch(old -> Ancestry.in(old)
                        .map(its -> its.operators().equals(ancestry.operators())
                                && !(haveOtherTables(its, ancestry)
                                        && Collections.disjoint(old.outputs(), next.outputs())))
                        .orElseGet(() -> InputReaders.areOfEarlierRelease(before))); // otherwise no table has fed it
    }

    /** Returns whether a new store with the same operators writes outputs of a removed one, and a given store feeds nothing that it has fed. */
    private boolean hasOtherSuccessor(String removed, String store) {
        StoreRecord old = Objects.requireNonNull(before.get(removed));
        Optional<String> operators = Ancestry.in(old).map(Ancestry::operators);
        Set<String> successors = Maps.filterValues(
                        now,
                        next -> !Collections.disjoint(old.outputs(), next.outputs())
                                && Ancestry.in(next).map(Ancestry::operators).equals(operators))
                .keySet();
        return operators.isPresent()
                && successors.stream().anyMatch(this::isNew)
                && Collections.disjoint(
                        old.outputs(), Objects.requireNonNull(now.get(store)).outputs())
                && Collections.disjoint(storesBehind(removed, before), storesBehind(store, now));
    }

    private static Set<String> storesBehind(String store, Map<String, StoreRecord> records) {
        return Maps.filterValues(
                        records,
                        other -> Ancestry.in(other)
                                .filter(its -> its.stores().contains(store))
                                .isPresent())
                .keySet();
    }

    /** Returns whether only one of two tables derives from a store that this deployment keeps. */
    boolean haveOtherTables(Ancestry one, Ancestry other) {
        return Sets.symmetricDifference(one.stores(), other.stores()).stream().anyMatch(this::isKept);
    }

    /** Returns whether this deployment may remove a store that a topic or stream fed, and from which a store derived. */
    boolean mayRemoveRootOf(String store) {
        return Maps.filterValues(removed(), old -> Ancestry.in(old).isEmpty()).keySet().stream()
                .anyMatch(root -> ancestryOf(store)
                        .map(old -> old.stores().contains(root))
                        .orElse(true));
    }

    /** Returns whether this deployment removes a named store of a derived table that had just the outputs of another. */
    boolean takesOverOutputs(String store) {
        Set<String> outputs = Objects.requireNonNull(now.get(store)).outputs();
        return !outputs.isEmpty()
                && removed().entrySet().stream()
                        .anyMatch(old -> old.getValue().outputs().equals(outputs)
                                && Ancestry.in(old.getValue()).isPresent()
                                && !GeneratedNames.isGenerated(old.getKey()));
    }

    /** Without a record, an empty changelog may be that of a store that has had no row yet. */
    boolean isSurelyAdded(String store) {
        return !isKept(store)
                && (!before.isEmpty()
                        || missingChangelogs.contains(
                                Objects.requireNonNull(now.get(store)).topic()));
    }

    private Map<String, StoreRecord> removed() {
        return Maps.filterEntries(
                before,
                old -> !isDescribed(old.getKey())
                        && old.getValue().isStore()
                        && !old.getValue().isOrphaned());
    }

    private Optional<StoreRecord> recorded(String store) {
        return Optional.ofNullable(before.get(store));
    }
}
