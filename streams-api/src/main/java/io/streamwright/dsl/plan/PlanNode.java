package io.streamwright.dsl.plan;

import java.util.List;

/** An immutable description of one DSL operation, from which its processors are created. */
public sealed interface PlanNode
        permits RootNode,
                StreamStep,
                StreamSink,
                StreamJoin,
                StreamTableJoin,
                Repartition,
                TableNode,
                Regrouping,
                GlobalTableJoin {

    /** Returns the node's id, which is unique in the logical plan. Ids increase in the order of the DSL calls. */
    int id();

    /**
     * Returns the name of the topology node that emits this operation's output, which downstream nodes name as their
     * parent.
     */
    String name();

    /** Returns the ids of the input nodes. */
    List<Integer> parents();

    /** Returns the node's build priority. Among nodes whose parents are in the topology, the lowest is added first. */
    default int turn() {
        return id();
    }

    /** Returns whether this node needs old values from its parent table. */
    default OldValueDemand demand() {
        return OldValueDemand.NONE;
    }

    /** Returns whether the node's output comes from a topic, not from a direct call by a parent. */
    default boolean readsTopic() {
        return parents().isEmpty() || this instanceof Repartition || this instanceof ForeignKeyJoin;
    }

    /** Returns a copy with the given parents. Rewrites move only the nodes that read a stream directly. */
    default PlanNode withParents(List<Integer> newParents) {
        throw new IllegalStateException(name() + " cannot get parents " + newParents);
    }
}
