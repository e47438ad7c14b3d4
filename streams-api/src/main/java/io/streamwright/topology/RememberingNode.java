package io.streamwright.topology;

import java.util.List;

/**
 * A processor that needs a {@link RowMemory}, because old values do not tell it what former functions have given it.
 *
 * @param input the node of the table whose updates it gets
 * @param rows the rows of that table
 * @param stores the first stores that its results reach. Each has its own notes, since a new or rebuilt one begins with the present rows
 */
public record RememberingNode(String node, Role role, String input, TableRows rows, List<String> stores) {
    /** The names of the constants are stored, as part of a hash. */
    public enum Role {
        /** A {@code transformValues}. */
        TRANSFORMER,
        /** The left side of a join. */
        LEFT,
        /** The right side of a join, which may be a foreign-key join. */
        RIGHT,
        /** The left side of a foreign-key join. */
        SUBSCRIBER
    }
}
