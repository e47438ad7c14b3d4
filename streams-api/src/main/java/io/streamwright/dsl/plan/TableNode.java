package io.streamwright.dsl.plan;

import io.streamwright.dsl.operator.WindowClosing;
import io.streamwright.dsl.settings.Materialization;
import java.util.Optional;

/** A node whose output is a table. */
public sealed interface TableNode extends PlanNode
        permits TableSource, StreamTable, Aggregation, Cogroup, TableTransform, TableJoin, ForeignKeyJoin, Suppression {

    /** Returns the store if the table is materialized regardless of downstream operators. */
    default Optional<Materialization> keptIn() {
        return keepableIn().filter(Materialization::isKept);
    }

    /**
     * Returns the store to use if a downstream operator needs one; empty if the parent must be materialized instead.
     */
    default Optional<Materialization> keepableIn() {
        return Optional.empty();
    }

    /** Returns when windows close, if this node is a windowed aggregation. */
    default Optional<WindowClosing> closing() {
        return Optional.empty();
    }
}
