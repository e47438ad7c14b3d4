package io.streamwright.dsl.operator;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * The behavior that the complete topology requires of one table operator.
 *
 * @param store the store name; empty if the table is not materialized
 * @param sendsOldValues whether a downstream operator needs old values
 * @param unforwarded the registry for pending updates; empty if no join needs it
 * @param ofVersions whether a parent table is versioned
 * @param timeToLiveMs how long a row lives after its last update; empty if rows do not expire
 * @param needsFinalWindows whether a downstream operator relies on closed windows never changing
 */
public record TableRole(
        Optional<String> store,
        Delivery delivery,
        boolean sendsOldValues,
        Optional<UnforwardedUpdates> unforwarded,
        boolean ofVersions,
        OptionalLong timeToLiveMs,
        boolean needsFinalWindows) {

    /** When a materialized table forwards its updates. */
    public enum Delivery {
        /** Immediately. */
        EACH,
        /** At commit, one per key and transaction. Used when caching is enabled. */
        WITH_COMMIT,
        /** Immediately, as {@link CogroupUpdate}, to the node that merges a cogroup's updates. */
        HANDED_OVER
    }

    /** Creates the role of a table that is not joined and has no time to live. */
    public TableRole(Optional<String> store, boolean cached, boolean sendsOldValues) {
        this(
                store,
                cached ? Delivery.WITH_COMMIT : Delivery.EACH,
                sendsOldValues,
                Optional.empty(),
                false,
                OptionalLong.empty(),
                false);
    }

    /** Returns the role of a cogroup aggregator, which shares its store and leaves forwarding to the merge node. */
    public static TableRole sharing(String store, OptionalLong timeToLiveMs, boolean needsFinalWindows) {
        return new TableRole(
                Optional.of(store),
                Delivery.HANDED_OVER,
                true,
                Optional.empty(),
                false,
                timeToLiveMs,
                needsFinalWindows);
    }
}
