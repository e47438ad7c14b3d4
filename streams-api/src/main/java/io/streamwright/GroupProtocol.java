package io.streamwright;

import java.util.Locale;

/**
 * The values of {@code group.protocol}, which selects how tasks are assigned to the instances of an application
 * (KIP-1071).
 */
public enum GroupProtocol {
    /** The instance that is the group leader assigns the tasks. */
    CLASSIC("CLASSIC"),

    /** The brokers assign the tasks. Accepted as a setting, but the classic protocol is always used. */
    STREAMS("STREAMS");

    /** The protocol's name, in upper case. */
    public final String name;

    GroupProtocol(String name) {
        this.name = name;
    }

    /**
     * Returns the protocol of a name, in upper or lower case.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static GroupProtocol of(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT));
    }
}
