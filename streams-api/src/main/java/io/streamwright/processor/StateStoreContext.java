package io.streamwright.processor;

import io.streamwright.StreamsMetrics;
import io.streamwright.processor.api.RecordMetadata;
import java.io.File;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * Gives a store access to its task's metadata and lets it register for restoration.
 *
 * <p>Use it only on the task's worker thread.
 */
public interface StateStoreContext {

    /** Returns the application's id. */
    String applicationId();

    /** Returns the id of the task that the store belongs to. */
    TaskId taskId();

    /** Returns the current input record's metadata, or empty if there is no such record, as in a punctuation. */
    Optional<RecordMetadata> recordMetadata();

    /**
     * Returns the configured default key serde.
     *
     * @throws org.apache.kafka.common.config.ConfigException if none is configured
     */
    Serde<?> keySerde();

    /**
     * Returns the configured default value serde.
     *
     * @throws org.apache.kafka.common.config.ConfigException if none is configured
     */
    Serde<?> valueSerde();

    /** Returns the application's metrics, to which a store may add its own. */
    StreamsMetrics metrics();

    /** Returns a directory for the store's files. Its content may be deleted before a restore. */
    File stateDir();

    /**
     * Registers a store to be restored from its changelog.
     *
     * @param store the store
     * @param restoreCallback takes the changelog's records, in order
     */
    void register(StateStore store, StateRestoreCallback restoreCallback);

    /**
     * Registers a store for restoration from its changelog and for commit notifications.
     *
     * @param store the store
     * @param restoreCallback takes the changelog's records, in order
     * @param commitCallback called whenever the task's transaction was committed
     */
    void register(StateStore store, StateRestoreCallback restoreCallback, CommitCallback commitCallback);

    /**
     * Writes a change of a custom store to its changelog, in the task's transaction. Only the last change of a key in a
     * transaction is kept. Does nothing if logging is disabled, or when called from the restore callback.
     *
     * @param value null to delete the key
     */
    default void logChange(byte[] key, byte @Nullable [] value) {
        throw new UnsupportedOperationException("only a store of a custom StoreBuilder logs its own changes");
    }

    /** Returns the application's configuration, including custom properties. */
    Map<String, Object> appConfigs();

    /** Returns the configuration properties that start with the prefix, with the prefix removed. */
    Map<String, Object> appConfigsWithPrefix(String prefix);
}
