package io.streamwright.state.spec;

import io.streamwright.DslStoreFormat;
import io.streamwright.processor.StateStore;
import io.streamwright.state.BuiltInDslStoreSuppliers;
import io.streamwright.state.DslStoreSuppliers;
import io.streamwright.state.StoreBuilder;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Builds a DSL store whose type or header support depends on the application's configuration, which is known only at
 * startup. Until then it defaults to a persistent store without headers.
 *
 * <p>Modified only by the thread that builds the topology, and safe to share afterwards.
 */
public final class DefaultedStoreBuilder implements SpecifiedStoreBuilder<StateStore> {
    private final @Nullable DslStoreSuppliers given;
    private final DslStoreFormat usualFormat;
    private final boolean mayKeepHeaders;
    private final BiFunction<DslStoreSuppliers, DslStoreFormat, StoreBuilder<?>> maker;
    private final SpecifiedStoreBuilder<?> usual;

    private DefaultedStoreBuilder(
            @Nullable DslStoreSuppliers given,
            DslStoreFormat usualFormat,
            boolean mayKeepHeaders,
            BiFunction<DslStoreSuppliers, DslStoreFormat, StoreBuilder<?>> maker) {
        this.given = given;
        this.usualFormat = usualFormat;
        this.mayKeepHeaders = mayKeepHeaders;
        this.maker = maker;
        // The cast is safe: operators only use builders from Stores.
        this.usual = (SpecifiedStoreBuilder<?>)
                maker.apply(given != null ? given : BuiltInDslStoreSuppliers.ROCKS_DB, usualFormat);
    }

    /**
     * Returns a store builder for an operator that never stores headers.
     *
     * @param given the store type that the user chose, or null for the configured default
     * @param maker creates a builder for a store type
     */
    public static StoreBuilder<?> of(
            @Nullable DslStoreSuppliers given, Function<DslStoreSuppliers, StoreBuilder<?>> maker) {
        return given != null
                ? maker.apply(given)
                : new DefaultedStoreBuilder(null, DslStoreFormat.PLAIN, false, (kind, _) -> maker.apply(kind));
    }

    /**
     * Returns a store builder for an operator that stores headers if configured to.
     *
     * @param given the store type that the user chose, or null for the configured default
     * @param usual the format to use unless headers are configured
     * @param maker creates a builder for a store type and format
     */
    public static StoreBuilder<?> of(
            @Nullable DslStoreSuppliers given,
            DslStoreFormat usual,
            BiFunction<DslStoreSuppliers, DslStoreFormat, StoreBuilder<?>> maker) {
        return new DefaultedStoreBuilder(given, usual, true, maker);
    }

    /**
     * Returns a builder with the configured defaults applied, and with the same caching and logging settings.
     *
     * @param kind the store type to use if the user chose none
     * @param headers whether to store headers, if the operator supports them
     */
    public StoreBuilder<?> as(DslStoreSuppliers kind, boolean headers) {
        boolean keepsHeaders = headers && mayKeepHeaders;
        if (given != null && !keepsHeaders) {
            return usual;
        }
        StoreBuilder<?> builder =
                maker.apply(given != null ? given : kind, keepsHeaders ? DslStoreFormat.HEADERS : usualFormat);
        if (usual.loggingEnabled()) {
            builder.withLoggingEnabled(usual.logConfig());
        } else {
            builder.withLoggingDisabled();
        }
        return usual.spec().cachingEnabled() ? builder.withCachingEnabled() : builder.withCachingDisabled();
    }

    @Override
    public StoreBuilder<StateStore> withCachingEnabled() {
        usual.withCachingEnabled();
        return this;
    }

    @Override
    public StoreBuilder<StateStore> withCachingDisabled() {
        usual.withCachingDisabled();
        return this;
    }

    @Override
    public StoreBuilder<StateStore> withLoggingEnabled(Map<String, String> config) {
        usual.withLoggingEnabled(config);
        return this;
    }

    @Override
    public StoreBuilder<StateStore> withLoggingDisabled() {
        usual.withLoggingDisabled();
        return this;
    }

    @Override
    public StoreSpec<?> spec() {
        return usual.spec();
    }

    @Override
    public StateStore build() {
        return usual.build();
    }
}
