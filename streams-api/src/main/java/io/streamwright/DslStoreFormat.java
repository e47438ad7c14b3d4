package io.streamwright;

import java.util.Locale;

/** The metadata that DSL stores keep with each value (KIP-1285). */
public enum DslStoreFormat {
    /** Only the value, without timestamp or headers. */
    PLAIN("PLAIN"),

    /** The value's timestamp. */
    TIMESTAMPED("TIMESTAMPED"),

    /**
     * The value with its record headers (KIP-1271) and timestamp. Session stores use the session's end time, which is
     * part of the key, as the timestamp.
     */
    HEADERS("HEADERS");

    /** The format's name, in upper case. */
    public final String name;

    DslStoreFormat(String name) {
        this.name = name;
    }

    /**
     * Returns the format with the given name, ignoring case.
     *
     * @throws IllegalArgumentException if there is none of that name
     */
    public static DslStoreFormat of(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT));
    }
}
