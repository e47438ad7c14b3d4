package io.streamwright.state;

import io.streamwright.processor.StateStore;
import java.util.Map;

/**
 * Configures a store and creates an instance of it for each task.
 *
 * <p>Configure it only on the thread that builds the topology. Afterwards, any worker may call {@link #build}.
 */
public interface StoreBuilder<T extends StateStore> {

    /** Makes table operators emit only the last update per key and transaction. Returns this builder. */
    StoreBuilder<T> withCachingEnabled();

    /** Makes table operators emit every update. Returns this builder. */
    StoreBuilder<T> withCachingDisabled();

    /**
     * Enables the changelog topic, from which the store is restored. Returns this builder.
     *
     * @param config the topic's configuration
     */
    StoreBuilder<T> withLoggingEnabled(Map<String, String> config);

    /** Disables the changelog, so the store cannot be restored on another machine. Returns this builder. */
    StoreBuilder<T> withLoggingDisabled();

    /**
     * Creates a new store on every call.
     *
     * @throws IllegalStateException if no store implementation is on the class path
     */
    T build();

    /** Returns the changelog topic's configuration. */
    Map<String, String> logConfig();

    /** Returns whether a changelog is written. */
    boolean loggingEnabled();

    /** Returns the store's name. */
    String name();
}
