package io.streamwright;

import java.util.Locale;

/**
 * The metadata that DSL stores keep with each value (KIP-1285).
 *
 * <p>The format changes no result. A row has only the headers that its serializers add, such as a schema id; stream
 * joins and foreign-key subscriptions store their records' headers. In-memory stores keep headers only when built with
 * a {@code ...WithHeadersBuilder}. After a switch in either direction, the stores are restored from their changelogs,
 * and a store without one is rejected.
 */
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
