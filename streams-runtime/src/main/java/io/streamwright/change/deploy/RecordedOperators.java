package io.streamwright.change.deploy;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.control.RecordedState;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The operators of the stores in a deployment record: from its graph, or as far as {@link EarlierReleases} know them. Immutable. */
public final class RecordedOperators {
    private final Optional<GraphAnalysis> graph;
    private final Map<String, StoreOperator> all;

    public RecordedOperators(RecordedState recorded) {
        this.graph = recorded.graph().map(GraphAnalysis::new);
        this.all = ImmutableMap.copyOf(Maps.transformEntries(
                recorded.stores(),
                (store, record) -> graph.filter(known -> known.hasStore(store) && !record.isOrphaned())
                        .map(known -> known.operatorOf(store, record))
                        .orElseGet(() -> EarlierReleases.operatorOf(store, record))));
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
