package io.streamwright.control;

import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import java.util.Optional;
import java.util.Set;

/**
 * The table whose rows an output has received. An output does not go back, so this is in no savepoint, and outlasts a restore.
 *
 * @param stores the nearest stores before the output, from which its rows are computed
 * @param buffers the stores of the suppressions in between
 * @param steps the number of other table operators in between
 * @param operators a hash of the kinds of all table operators before the output; empty if unknown
 * @param isWritten false if the application has since run without the output
 * @param isOutdated whether the output is known to differ from the table
 */
public record TableOutput(
        Set<String> stores,
        Set<String> buffers,
        int steps,
        String operators,
        Optional<Obstacle> obstacle,
        boolean isWritten,
        boolean isOutdated) {
    /** The remedy that suits every output. */
    public static final String REMEDY =
            "To get exactly the table's rows, write them to a new topic, through a filter or mapping with a new store";

    public TableOutput {
        stores = ImmutableSortedSet.copyOf(stores);
        buffers = ImmutableSortedSet.copyOf(buffers);
    }

    /** Words the warning about an output that may differ from its table. */
    public static String warning(String output, String cause) {
        return "output " + output + " is not corrected, and may keep outdated rows: " + cause + ". " + REMEDY;
    }

    public Set<String> storesAndBuffers() {
        return Sets.union(stores, buffers);
    }

    public TableOutput with(boolean written, boolean outdated) {
        return new TableOutput(stores, buffers, steps, operators, obstacle, written, outdated);
    }

    String toLine() {
        return Fields.join(
                String.join(",", stores),
                String.join(",", buffers),
                steps,
                operators,
                obstacle.map(Obstacle::name).orElse(""),
                isWritten,
                isOutdated);
    }

    static TableOutput parse(Fields line) {
        return new TableOutput(
                Set.copyOf(line.list(0)),
                Set.copyOf(line.list(1)),
                line.integer(2),
                line.text(3),
                line.list(4).stream().findAny().map(Obstacle::valueOf),
                line.flag(5),
                line.flag(6));
    }

    /** Why an output gets no corrections. The names of the constants are stored. */
    public enum Obstacle {
        DATABASE("it belongs to a database sink"),
        ROUTED("user code chooses its topic or partitions"),
        SHARED("another branch writes it too"),
        READ("the application also reads it"),
        FINAL("it gets suppressed or final results of windows"),
        STEPS("stream operators lie between its table and the topic"),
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
