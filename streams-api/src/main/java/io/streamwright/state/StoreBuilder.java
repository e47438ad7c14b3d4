package io.streamwright.state;

import io.streamwright.processor.StateStore;
import java.util.Map;

/**
 * Configures a store and creates an instance of it for each task.
 *
 * <p>Configure it only on the thread that builds the topology. Afterwards, any worker may call {@link #build}.
 *
 * <p>A custom store that does not wrap a built-in one cannot roll back, so it is recreated and restored after each
 * abort. It must call {@code context.register} in {@code init}, and {@code context.logChange} for each write; otherwise
 * it is not exactly-once. Keep its files under {@code context.stateDir()}, which is emptied before a rebuild, and clear
 * any external storage in {@code init}.
 *
 * <p>Its task processes no records while it commits. {@code flush} runs before each commit and may log buffered
 * changes; {@code commit} and the commit callback run after it. Queries, and the readers of a global store, call the
 * store from their own threads. A global one is rebuilt at each start, and sees a failed batch again.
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
