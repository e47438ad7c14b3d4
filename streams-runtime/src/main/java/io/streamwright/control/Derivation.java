package io.streamwright.control;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * How a table is computed from other tables.
 *
 * @param kinds a hash of the kinds of table operators up to it, whether they are materialized or not. It is stored
 * @param stores those of the tables before it
 * @param methods the methods that have added those operators, such as {@code join} and {@code leftJoin}; empty if they are not known
 */
public record Derivation(String kinds, Set<String> stores, Optional<List<String>> methods) {
    /** Returns whether another has the same kinds of operators, on the same stores. */
    public boolean hasSameTables(Derivation other) {
        return kinds.equals(other.kinds) && stores.equals(other.stores);
    }

    /** Returns whether a later one is known to come from other methods. */
    public boolean hasOtherMethodsThan(Derivation later) {
        return methods.isPresent() && !methods.equals(later.methods);
    }
}
