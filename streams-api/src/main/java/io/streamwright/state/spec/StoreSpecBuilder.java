package io.streamwright.state.spec;

import io.streamwright.processor.StateStore;
import io.streamwright.state.StoreBuilder;
import java.util.Map;
import java.util.function.Function;

/**
 * The {@code StoreBuilder} implementation behind {@code Stores}, which keeps the store's settings in a {@code
 * StoreSpec}.
 *
 * <p>Modified only by the thread that builds the topology, and safe to share afterwards.
 */
public final class StoreSpecBuilder<S extends StoreSpec<S>, T extends StateStore> implements SpecifiedStoreBuilder<T> {

    private final Function<S, T> maker;
    private S spec;

    public StoreSpecBuilder(S spec, Function<S, T> maker) {
        this.spec = spec;
        this.maker = maker;
    }

    @Override
    public StoreBuilder<T> withCachingEnabled() {
        spec = spec.withCaching(true);
        return this;
    }

    @Override
    public StoreBuilder<T> withCachingDisabled() {
        spec = spec.withCaching(false);
        return this;
    }

    @Override
    public StoreBuilder<T> withLoggingEnabled(Map<String, String> config) {
        spec = spec.withChangelog(config);
        return this;
    }

    @Override
    public StoreBuilder<T> withLoggingDisabled() {
        spec = spec.withoutChangelog();
        return this;
    }

    @Override
    public S spec() {
        return spec;
    }

    @Override
    public T build() {
        return maker.apply(spec);
    }
}
