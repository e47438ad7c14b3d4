package io.streamwright.dsl.settings;

import com.google.common.math.LongMath;
import io.streamwright.DslStoreFormat;
import io.streamwright.dsl.operator.window.Windowing;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.processor.StateStore;
import io.streamwright.state.DslSessionParams;
import io.streamwright.state.DslStoreSuppliers;
import io.streamwright.state.DslWindowParams;
import io.streamwright.state.HeadersBytesStoreSupplier;
import io.streamwright.state.SessionBytesStoreSupplier;
import io.streamwright.state.SessionStore;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.state.WindowBytesStoreSupplier;
import io.streamwright.state.WindowStore;
import io.streamwright.state.spec.DefaultedStoreBuilder;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Interprets the {@link Materialized} of an aggregation in time windows or sessions.
 *
 * @param <S> the type of the bytes store
 */
public final class WindowedSettings<K extends @Nullable Object, V extends @Nullable Object, S extends StateStore>
        extends StoreSettings<K, V, S> {

    /** Extra retention: with only gap plus grace, a session would expire just before it closes. */
    private static final long BEHIND_CLOSE_MS = 1;

    /** "windows" or "sessions", for messages. */
    private final String contents;

    private WindowedSettings(Materialized<K, V, S> materialized, String contents) {
        super(materialized);
        this.contents = contents;
        if (timeToLive != null) {
            throw new IllegalArgumentException("store " + (givenName() == null ? "without a name" : givenName())
                    + " keeps " + contents + ", which cannot have a time to live (" + timeToLive
                    + "): they are dropped by their retention, set withRetention");
        }
    }

    /**
     * Copies the settings of a window store.
     *
     * @throws IllegalArgumentException if a time to live is set
     */
    public static <K extends @Nullable Object, V extends @Nullable Object> WindowedSettings<K, V, ?> ofWindows(
            Materialized<K, V, WindowStore<Bytes, byte[]>> materialized) {
        return new WindowedSettings<>(materialized, "windows");
    }

    /** As {@link #ofWindows}, for a session store. */
    public static <K extends @Nullable Object, V extends @Nullable Object> WindowedSettings<K, V, ?> ofSessions(
            Materialized<K, V, SessionStore<Bytes, byte[]>> materialized) {
        return new WindowedSettings<>(materialized, "sessions");
    }

    /**
     * Returns the materialization of a window store. Caching is off if only final results are emitted.
     *
     * @throws IllegalArgumentException if the retention would expire windows before they close
     */
    public Materialization in(String name, SerdePair<K, V> serdes, Windowing windowing, EmitStrategy emission) {
        if (storeSupplier instanceof WindowBytesStoreSupplier given) {
            return supplied(name, emission, () -> builder(given, serdes));
        }
        Duration kept = retention(name, windowing.leastRetentionMs(), windowing.neededRetentionMs());
        Duration size = Duration.ofMillis(windowing.sizeMs());
        return defaulted(name, emission, DslStoreFormat.TIMESTAMPED, (kind, format) -> {
            var params = new DslWindowParams(name, kept, size, false, emission, windowing.isSliding(), format);
            return builder(kind.windowStore(params), serdes);
        });
    }

    /** As for a window store, returns the materialization of a session store. */
    public Materialization in(String name, SerdePair<K, V> serdes, SessionWindows windows, EmitStrategy emission) {
        if (storeSupplier instanceof SessionBytesStoreSupplier given) {
            return supplied(name, emission, () -> builder(given, serdes));
        }
        long leastMs = LongMath.saturatedAdd(windows.inactivityGap(), windows.gracePeriodMs());
        Duration kept = retention(name, leastMs, LongMath.saturatedAdd(leastMs, BEHIND_CLOSE_MS));
        return defaulted(name, emission, DslStoreFormat.PLAIN, (kind, format) -> {
            var params = new DslSessionParams(name, kept, emission, format);
            return builder(kind.sessionStore(params), serdes);
        });
    }

    private StoreBuilder<?> builder(WindowBytesStoreSupplier supplier, SerdePair<K, V> serdes) {
        return supplier instanceof HeadersBytesStoreSupplier
                ? Stores.timestampedWindowStoreWithHeadersBuilder(supplier, serdes.key(), serdes.value())
                : Stores.timestampedWindowStoreBuilder(supplier, serdes.key(), serdes.value());
    }

    private StoreBuilder<?> builder(SessionBytesStoreSupplier supplier, SerdePair<K, V> serdes) {
        return supplier instanceof HeadersBytesStoreSupplier
                ? Stores.sessionStoreWithHeadersBuilder(supplier, serdes.key(), serdes.value())
                : Stores.sessionStoreBuilder(supplier, serdes.key(), serdes.value());
    }

    private Duration retention(String name, long leastMs, long neededMs) {
        long askedMs = retention == null ? neededMs : retention.toMillis();
        if (askedMs < leastMs) {
            throw new IllegalArgumentException("store " + name + ": a retention of " + askedMs + " ms would drop "
                    + contents + " before they close: give it at least " + leastMs + " ms, or leave it out");
        }
        return Duration.ofMillis(Math.max(askedMs, neededMs));
    }

    private Materialization supplied(String name, EmitStrategy emission, Supplier<StoreBuilder<?>> builder) {
        return new Materialization(name, true, isCached(emission), () -> configured(builder.get(), emission));
    }

    private Materialization defaulted(
            String name,
            EmitStrategy emission,
            DslStoreFormat usual,
            BiFunction<DslStoreSuppliers, DslStoreFormat, StoreBuilder<?>> builder) {
        return new Materialization(
                name,
                givenName() != null,
                isCached(emission),
                () -> DefaultedStoreBuilder.of(
                        dslStoreSuppliers, usual, (kind, format) -> configured(builder.apply(kind, format), emission)));
    }

    private StoreBuilder<?> configured(StoreBuilder<?> builder, EmitStrategy emission) {
        withLogging(builder, loggingEnabled, topicConfig);
        return isCached(emission) ? builder.withCachingEnabled() : builder.withCachingDisabled();
    }

    private boolean isCached(EmitStrategy emission) {
        return cachingEnabled && emission.type() == EmitStrategy.StrategyType.ON_WINDOW_UPDATE;
    }
}
