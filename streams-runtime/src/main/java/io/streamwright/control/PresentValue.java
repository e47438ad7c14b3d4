package io.streamwright.control;

/**
 * Something that a node reads at its present value, however old its input is. A store behind such a node can differ between two
 * applications with the same offsets.
 *
 * <p>A description notes them, so the names of the constants are stored. Global tables need no note, since any node can read them.
 */
public enum PresentValue {
    PATTERN("the topics that a pattern matches"),
    LOAD_FIRST("the rows of a load-first table"),
    CALL("the answers to calls");

    private final String description;

    PresentValue(String description) {
        this.description = description;
    }

    public String description() {
        return description;
    }
}
