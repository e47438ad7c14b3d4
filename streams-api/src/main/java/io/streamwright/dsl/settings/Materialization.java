package io.streamwright.dsl.settings;

import io.streamwright.state.StoreBuilder;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Describes the store that a table uses if it is materialized.
 *
 * @param queryable whether the user named the store, which forces materialization
 * @param builder creates a new store builder on each call
 * @param historyRetentionMs how long a versioned store keeps old versions; empty if the store is not versioned
 * @param timeToLiveMs how long a row lives after its last update; empty if rows do not expire
 * @param windows the aggregation's window definition as text, used to detect changes between deployments; empty if not
 *     windowed
 */
public record Materialization(
        String storeName,
        boolean queryable,
        boolean cached,
        Supplier<? extends StoreBuilder<?>> builder,
        OptionalLong historyRetentionMs,
        OptionalLong timeToLiveMs,
        Optional<String> windows) {

    /** Describes an unversioned store without a time to live. */
    public Materialization(
            String storeName, boolean queryable, boolean cached, Supplier<? extends StoreBuilder<?>> builder) {
        this(storeName, queryable, cached, builder, OptionalLong.empty(), OptionalLong.empty(), Optional.empty());
    }

    /**
     * Returns a copy that records the window definition of the aggregation that writes this store.
     *
     * @param definition text such as "gap 5000 ms", compared at later startups to detect changed windows
     */
    public Materialization inWindows(String definition) {
        return new Materialization(
                storeName, queryable, cached, builder, historyRetentionMs, timeToLiveMs, Optional.of(definition));
    }

    /** Returns whether a store name or a time to live forces materialization. */
    public boolean isKept() {
        return queryable || timeToLiveMs.isPresent();
    }
}
