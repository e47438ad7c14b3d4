package io.streamwright.topology;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * An operator of the DSL that makes or reads a table, as far as the engine must know it to fill a new store.
 *
 * @param node the node that forwards its updates
 * @param parents the nodes of the tables that it reads
 * @param rows what it starts from: the results of a transformation or a join, and the input of any other operator. Empty if
 *     no store of its task has those keys
 * @param topics present if its input passes repartition topics
 */
public record TableOperator(
        String node,
        Kind kind,
        List<String> parents,
        Optional<String> store,
        OptionalLong timeToLiveMs,
        Optional<TableRows> rows,
        Optional<Topics> topics) {

    /** The names of the constants are stored, as part of a hash. */
    public enum Kind {
        /** The table of a topic. */
        SOURCE,
        /** The result of {@code toTable}. */
        TO_TABLE,
        /** An aggregation of a stream. */
        OF_STREAM,
        TRANSFORMATION,
        JOIN,
        AGGREGATION,
        /** The part of a foreign-key join in the right table's task. */
        SUBSCRIPTIONS,
        /** The result of a foreign-key join, whose parent is its subscriptions. */
        FOREIGN_KEY_JOIN,
        SUPPRESSION,
        /** A suppression until windows close. */
        FINAL_RESULTS,
        TO_STREAM
    }

    /** Returns whether it is fed by tables. */
    public boolean isDerived() {
        return !parents.isEmpty();
    }

    /** Returns whether its store holds waiting updates, and not rows. */
    public boolean isBuffer() {
        return kind == Kind.SUPPRESSION || kind == Kind.FINAL_RESULTS;
    }

    /** Returns whether its rows can be computed from other stores of its task. */
    public boolean isLocal() {
        return (kind == Kind.TRANSFORMATION || kind == Kind.JOIN) && rows.isPresent();
    }

    /** Returns whether a fill runs a transformer with stores. */
    public boolean usesState() {
        return rows.filter(TableRows::usesState).isPresent();
    }

    /**
     * The way of an operator's input through repartition topics.
     *
     * @param sender the node that takes the updates of the table
     * @param gate the first node from there on that serves only these topics
     * @param readers the operator's nodes behind the sources, by {@link TopicRef#name()}
     */
    public record Topics(String sender, String gate, Map<String, String> readers) {}
}
