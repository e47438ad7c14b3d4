package io.streamwright.state.spec;

import io.streamwright.processor.StateStore;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of the store in which {@code KTable.suppress} buffers updates until it emits them.
 *
 * @param name the store's name
 * @param keySerde the key serde; null selects the configured default
 * @param valueSerde the value serde; null selects the configured default
 * @param loggingEnabled whether changes go to a changelog topic
 * @param logConfig settings of the changelog topic; empty if there is none
 * @param inMemory whether the buffer stays on the heap; otherwise it spills to disk
 * @param <K> the keys
 * @param <V> the values
 */
public record BufferStoreSpec<K, V>(
        String name,
        @Nullable Serde<K> keySerde,
        @Nullable Serde<V> valueSerde,
        boolean loggingEnabled,
        Map<String, String> logConfig,
        boolean inMemory)
        implements StoreSpec<BufferStoreSpec<K, V>> {

    /** Validates the specification and copies the changelog configuration. */
    public BufferStoreSpec {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("a store needs a name, got an empty one");
        }
        logConfig = loggingEnabled ? Map.copyOf(logConfig) : Map.of();
    }

    /** Returns a store builder for this specification. */
    public SpecifiedStoreBuilder<StateStore> builder() {
        return new StoreSpecBuilder<BufferStoreSpec<K, V>, StateStore>(
                this, spec -> StoreProvider.installed().buffer(spec));
    }

    @Override
    public boolean cachingEnabled() {
        return false;
    }

    /** Without a changelog, a buffer starts empty like an in-memory store, although it too can spill to disk. */
    @Override
    public Optional<StoreLocation> location() {
        return Optional.of(loggingEnabled && !inMemory ? StoreLocation.PERSISTENT : StoreLocation.IN_MEMORY);
    }

    @Override
    public BufferStoreSpec<K, V> withChangelog(Map<String, String> config) {
        return new BufferStoreSpec<>(name, keySerde, valueSerde, true, config, inMemory);
    }

    @Override
    public BufferStoreSpec<K, V> withoutChangelog() {
        return new BufferStoreSpec<>(name, keySerde, valueSerde, false, Map.of(), inMemory);
    }

    /** Returns this specification unchanged, because caching does not apply to buffers. */
    @Override
    public BufferStoreSpec<K, V> withCaching(boolean enabled) {
        return this;
    }
}
