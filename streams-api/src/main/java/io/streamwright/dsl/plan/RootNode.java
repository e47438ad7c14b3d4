package io.streamwright.dsl.plan;

import java.util.List;

/** A node without parents. */
sealed interface RootNode extends PlanNode permits StreamSource, TableSource, GlobalStore, StoreDeclaration {
    @Override
    default List<Integer> parents() {
        return List.of();
    }
}
