package io.streamwright.state.spec;

import io.streamwright.DslStoreFormat;
import io.streamwright.state.Stores;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * The immutable specification from which the engine builds a store.
 *
 * @param <S> the implementing type
 */
public sealed interface StoreSpec<S extends StoreSpec<S>>
        permits KeyValueStoreSpec,
                WindowStoreSpec,
                SessionStoreSpec,
                BufferStoreSpec,
                VersionedStoreSpec,
                RecordBufferSpec {

    /** Returns the store's name. */
    String name();

    /** Returns the key serde, or null if the configured default applies. */
    @Nullable
    Serde<?> keySerde();

    /** Returns the serde of the values, without timestamps and headers, or null if the configured default applies. */
    @Nullable
    Serde<?> valueSerde();

    /** Returns the value format: plain, timestamped or with headers. */
    default DslStoreFormat format() {
        return DslStoreFormat.PLAIN;
    }

    /**
     * Returns the richest format that the supplier is meant for: {@code HEADERS} unless it is a plain or timestamped
     * persistent supplier of {@link Stores}. It affects only the results of queries. Values are stored in {@link #format}.
     */
    default DslStoreFormat supplierFormat() {
        return DslStoreFormat.HEADERS;
    }

    /** Returns whether values are stored with timestamps but without headers. */
    default boolean timestamped() {
        return format() == DslStoreFormat.TIMESTAMPED;
    }

    /** Returns whether changes go to a changelog topic. */
    boolean loggingEnabled();

    /** Returns the user's configuration of the changelog topic; empty if logging is disabled. */
    Map<String, String> logConfig();

    /** Returns whether table operators emit only the last update per key and transaction. */
    boolean cachingEnabled();

    /** Returns whether the data is on disk or in memory; empty for a custom supplier. */
    Optional<StoreLocation> location();

    /** Returns how long entries are kept, in ms of stream time; empty if they never expire. */
    default OptionalLong retentionMs() {
        return OptionalLong.empty();
    }

    /** Returns a copy with logging enabled and the given changelog topic configuration. */
    S withChangelog(Map<String, String> config);

    /** Returns a copy with logging disabled. */
    S withoutChangelog();

    /** Returns a copy with caching enabled or disabled. */
    S withCaching(boolean enabled);
}
