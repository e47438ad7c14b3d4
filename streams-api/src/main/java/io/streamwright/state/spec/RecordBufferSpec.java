package io.streamwright.state.spec;

import io.streamwright.processor.StateStore;
import io.streamwright.state.StoreBuilder;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of the store in which a stream-table join buffers stream records until their grace period has
 * passed.
 *
 * @param name the store's name
 * @param keySerde the key serde; null selects the configured default
 * @param valueSerde the value serde; null selects the configured default
 * @param loggingEnabled whether changes go to a changelog topic
 * @param logConfig settings of the changelog topic; empty if there is none
 * @param <K> the keys
 * @param <V> the values
 */
public record RecordBufferSpec<K, V>(
        String name,
        @Nullable Serde<K> keySerde,
        @Nullable Serde<V> valueSerde,
        boolean loggingEnabled,
        Map<String, String> logConfig)
        implements StoreSpec<RecordBufferSpec<K, V>> {

    /** Validates the specification and copies the changelog configuration. */
    public RecordBufferSpec {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("a store needs a name, got an empty one");
        }
        logConfig = loggingEnabled ? Map.copyOf(logConfig) : Map.of();
    }

    /**
     * Returns a store builder for the grace-period buffer of a stream-table join, with logging enabled. A null serde
     * selects the configured default.
     */
    public static <K, V> StoreBuilder<StateStore> builder(
            String name, @Nullable Serde<K> keySerde, @Nullable Serde<V> valueSerde) {
        return new RecordBufferSpec<>(name, keySerde, valueSerde, true, Map.of()).builder();
    }

    /** Returns a store builder for this specification. */
    public SpecifiedStoreBuilder<StateStore> builder() {
        return new StoreSpecBuilder<RecordBufferSpec<K, V>, StateStore>(
                this, spec -> StoreProvider.installed().recordBuffer(spec));
    }

    @Override
    public boolean cachingEnabled() {
        return false;
    }

    @Override
    public Optional<StoreLocation> location() {
        return Optional.of(StoreLocation.PERSISTENT);
    }

    @Override
    public RecordBufferSpec<K, V> withChangelog(Map<String, String> config) {
        return new RecordBufferSpec<>(name, keySerde, valueSerde, true, config);
    }

    @Override
    public RecordBufferSpec<K, V> withoutChangelog() {
        return new RecordBufferSpec<>(name, keySerde, valueSerde, false, Map.of());
    }

    /** Returns this specification unchanged, because caching does not apply to buffers. */
    @Override
    public RecordBufferSpec<K, V> withCaching(boolean enabled) {
        return this;
    }
}
