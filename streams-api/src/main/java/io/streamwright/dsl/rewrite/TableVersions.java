package io.streamwright.dsl.rewrite;

import io.streamwright.dsl.plan.PlanNode;
import io.streamwright.dsl.plan.TableNode;
import io.streamwright.dsl.plan.TableTransform;
import io.streamwright.dsl.settings.Materialization;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntFunction;

/**
 * Determines which tables are versioned (KIP-914): those with a versioned store, and their non-materialized row-by-row
 * transformations.
 */
public final class TableVersions {

    private TableVersions() {}

    /**
     * Returns a table's history retention in milliseconds of stream time; empty if it is not versioned.
     *
     * @param nodes looks up plan nodes by id
     */
    public static OptionalLong historyRetentionMs(IntFunction<PlanNode> nodes, int id) {
        if (!(nodes.apply(id) instanceof TableNode table)) {
            return OptionalLong.empty();
        }
        Optional<Materialization> store = table.keptIn().or(table::keepableIn);
        if (store.isPresent()) {
            return store.get().historyRetentionMs();
        }
        return table instanceof TableTransform transform
                ? historyRetentionMs(nodes, transform.parents().getFirst())
                : OptionalLong.empty();
    }
}
