package io.streamwright.change.deploy;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.control.Derivation;
import io.streamwright.control.GeneratedNames;
import io.streamwright.control.RecordedOperator;
import io.streamwright.control.RecordedState;
import io.streamwright.control.StateDescription;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The operators of the stores in a deployment record: from its graph, or else from their {@link RecordedOperator}. Immutable. */
public final class RecordedOperators {
    private final Optional<GraphAnalysis> graph;
    private final Map<String, StoreOperator> all;

    public RecordedOperators(RecordedState recorded) {
        this.graph = recorded.graph().map(GraphAnalysis::new);
        this.all = ImmutableMap.copyOf(Maps.transformEntries(
                recorded.stores(),
                (store, record) -> graph.filter(known -> known.hasStore(store) && !record.isOrphaned())
                        .map(known -> known.operatorOf(store, record))
                        .orElseGet(() -> outsideGraph(store, record))));
    }

    private static StoreOperator outsideGraph(String store, StateDescription record) {
        RecordedOperator left = record.notes().operator().orElse(RecordedOperator.UNKNOWN);
        return new StoreOperator(
                store,
                record,
                GeneratedNames.isGenerated(store),
                Optional.empty(),
                left.structure(),
                left.derivation());
    }

    /** Returns a description that keeps what the graph says about its operator, for a record whose graph will lack it. */
    public StateDescription withOperator(String store, StateDescription record) {
        return of(store)
                .filter(_ -> record.notes().operator().isEmpty())
                .map(known -> new RecordedOperator(
                        known.structure().filter(_ -> GeneratedNames.isGenerated(store)),
                        known.derivation(),
                        /* mayLackDerivation= */ false))
                .map(left -> record.noting(notes -> notes.withOperator(Optional.of(left))))
                .orElse(record);
    }

    Optional<GraphAnalysis> graph() {
        return graph;
    }

    /** Returns the operator of a store, which may be orphaned. */
    Optional<StoreOperator> of(String store) {
        return Optional.ofNullable(all.get(store));
    }

    /** Returns the former operator of a present store that only the graph has, as after a partial reset. */
    Optional<StoreOperator> withoutDescription(StoreOperator present) {
        return graph.filter(known -> known.hasStore(present.store()) && !all.containsKey(present.store()))
                .map(known -> known.operatorOf(present.store(), present.record()));
    }

    Map<String, StoreOperator> inUse() {
        return Maps.filterValues(all, operator -> !operator.record().isOrphaned());
    }

    /** Returns the stores of the tables from which a store is known to derive. */
    Set<String> storesBefore(String store) {
        return of(store)
                .flatMap(StoreOperator::derivation)
                .map(Derivation::stores)
                .orElse(Set.of());
    }

    /** Returns the stores in use that are known to derive from one. */
    public Set<String> storesBehind(String store) {
        return new TreeSet<>(
                Sets.filter(inUse().keySet(), other -> storesBefore(other).contains(store)));
    }
}
