package io.streamwright.dsl;

import io.streamwright.dsl.plan.Cogroup;
import io.streamwright.dsl.plan.Plan;
import io.streamwright.dsl.plan.PlanNode;
import io.streamwright.dsl.plan.StreamJoin;
import io.streamwright.dsl.plan.StreamStep;
import io.streamwright.dsl.settings.Materialization;
import io.streamwright.state.StoreBuilder;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * Provides a single builder for each store that several processors of an operator share. Used for one build, on one
 * thread.
 */
final class SharedStores {
    /**
     * The builder created for each shared store. Keyed by identity, so that two distinct stores with the same name are
     * still reported as an error.
     */
    private final IdentityHashMap<Materialization, StoreBuilder<?>> builders = new IdentityHashMap<>();

    /**
     * The store that each input processor of a stream-stream join or cogroup writes, by the processor's node id in the
     * logical plan.
     */
    private final Map<Integer, Materialization> ofSteps = new HashMap<>();

    private SharedStores() {}

    static SharedStores in(Plan plan) {
        SharedStores stores = new SharedStores();
        plan.inTurn().forEach(stores::take);
        return stores;
    }

    private void take(PlanNode node) {
        switch (node) {
            case Cogroup cogroup -> cogroup.parents().forEach(step -> ofSteps.put(step, cogroup.store()));
            case StreamJoin join -> {
                ofSteps.put(join.left(), join.stores().left());
                if (!join.hasOneStore()) {
                    ofSteps.put(join.right(), join.stores().right());
                }
            }
            default -> {}
        }
    }

    /**
     * Returns the builder of the store that a node shares with the rest of its join or cogroup; empty if it has none.
     */
    List<StoreBuilder<?>> of(StreamStep step) {
        Materialization store = ofSteps.get(step.id());
        return store == null ? List.of() : List.of(builder(store));
    }

    /**
     * Returns the builder for {@code store}, creating it on first use, so that all processors that share the store get
     * the same instance.
     */
    StoreBuilder<?> builder(Materialization store) {
        return builders.computeIfAbsent(store, kept -> kept.builder().get());
    }
}
