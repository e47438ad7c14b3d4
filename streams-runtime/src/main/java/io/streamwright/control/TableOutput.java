package io.streamwright.control;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import io.streamwright.topology.SinkDefinition;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The table whose rows an output has received. An output does not go back, so this is in no savepoint, and outlasts a restore.
 *
 * @param stores the nearest stores before the output, from which its rows are computed
 * @param buffers the stores of the suppressions in between
 * @param steps the operators without a store in between, by the names of their methods
 * @param operators a hash of the kinds of all operators from the first tables to the output
 * @param keyFormat the name of its key serializer; empty if that has none
 * @param isWritten false if the application has since run without the output
 * @param isOutdated whether the output may differ from the table, until it is mended
 */
public record TableOutput(
        Set<String> stores,
        Set<String> buffers,
        List<String> steps,
        String operators,
        String keyFormat,
        Optional<Obstacle> obstacle,
        boolean isWritten,
        boolean isOutdated) {
    /** The methods whose operators send nothing for a key without a result. A mapping sends a tombstone, and an outer join has all keys. */
    private static final Set<String> OMITTING = Set.of("filter", "filterNot", "join", "leftJoin");

    public TableOutput {
        stores = ImmutableSortedSet.copyOf(stores);
        buffers = ImmutableSortedSet.copyOf(buffers);
        steps = ImmutableList.sortedCopyOf(steps);
    }

    /** Words the warning about an output that may differ from its table. The obstacle is present if it cannot be mended. */
    public static String warning(String output, Optional<String> obstacle) {
        return obstacle.map(cause -> "output " + output + " is not corrected, and may keep outdated rows: " + cause
                        + ". " + remedy(output))
                .orElse("output " + output + " may differ from its table. To make it equal, run: streamwright mend "
                        + output);
    }

    /** Returns the remedy for an output that cannot be mended. */
    public static String remedy(String output) {
        return output.endsWith(SinkDefinition.TOPIC_SUFFIX)
                ? "To get exactly the table's rows, mirror it into an empty database table, with a sink of another name"
                : "To get exactly the table's rows, write them to a new topic, through a filter or mapping with a new store";
    }

    /** Returns whether the operator of a method of the DSL can keep keys from an output. */
    public static boolean omitsKeys(String method) {
        return OMITTING.contains(method);
    }

    /** Returns whether its stores can have keys that it has never got. */
    public boolean mayOmitKeys() {
        return steps.stream().anyMatch(TableOutput::omitsKeys);
    }

    public Set<String> storesAndBuffers() {
        return Sets.union(stores, buffers);
    }

    public TableOutput with(boolean written, boolean outdated) {
        return new TableOutput(stores, buffers, steps, operators, keyFormat, obstacle, written, outdated);
    }

    public TableOutput withStores(Set<String> others) {
        return new TableOutput(others, buffers, steps, operators, keyFormat, obstacle, isWritten, isOutdated);
    }

    /** Why an output gets no corrections. The names of the constants are stored. */
    public enum Obstacle {
        DATABASE("it belongs to a database sink"),
        ROUTED("user code chooses its topic"),
        SHARED("another branch writes it too"),
        READ("the application also reads it"),
        FINAL("it gets suppressed or final results of windows"),
        STEPS("stream operators other than mapValues, filter and peek lie between its table and the topic"),
        NO_STORE("its source table or foreign-key join has no store"),
        UNLOGGED("its table has no changelog"),
        STATEFUL("a transformer with state computes its rows");

        private final String text;

        Obstacle(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }
}
