package io.streamwright.dsl.settings;

import io.streamwright.DslStoreFormat;
import io.streamwright.dsl.operator.distinct.Distinctness;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.Materialized;
import io.streamwright.state.DslWindowParams;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.state.WindowBytesStoreSupplier;
import io.streamwright.state.WindowStore;
import io.streamwright.state.spec.DefaultedStoreBuilder;
import java.time.Duration;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** Interprets the {@link Materialized} of a {@code distinct} operator. */
public final class DistinctSettings<I extends @Nullable Object>
        extends StoreSettings<I, byte[], WindowStore<Bytes, byte[]>> {

    /**
     * Copies the settings.
     *
     * @throws IllegalArgumentException if a time to live is set; this store uses a retention instead
     */
    public DistinctSettings(Materialized<I, byte[], WindowStore<Bytes, byte[]>> materialized) {
        super(materialized);
        if (timeToLive != null) {
            throw new IllegalArgumentException("the store of a distinct stream cannot have a time to live ("
                    + timeToLive + "): its records expire by retention, so set withRetention");
        }
    }

    /**
     * Returns the user-provided serde for the value by which {@code distinct} detects duplicates, or null if there is
     * none.
     */
    public @Nullable Serde<I> serde() {
        return keySerde;
    }

    /**
     * Derives the tolerance for out-of-order records from the window and the retention.
     *
     * @param store the store name, for the error message
     * @param windowMs the maximum timestamp difference between duplicates
     * @throws IllegalArgumentException if the retention is not longer than the window
     */
    public Distinctness distinctness(String store, long windowMs) {
        long keptMs;
        if (storeSupplier instanceof WindowBytesStoreSupplier given) {
            keptMs = given.retentionPeriod();
        } else if (retention != null) {
            keptMs = retention.toMillis();
        } else {
            return new Distinctness(windowMs, windowMs);
        }
        if (keptMs <= windowMs) {
            throw new IllegalArgumentException("store " + store + ": a retention of " + keptMs
                    + " ms expires records too early for duplicates up to " + windowMs
                    + " ms apart: make it longer than that");
        }
        return Distinctness.within(windowMs, keptMs);
    }

    /**
     * Returns a new builder for the window store in which {@code distinct} remembers the records it has forwarded.
     *
     * @param distinctness determines the store's window size and retention
     * @param serde for the value by which duplicates are detected; null for the configured default
     */
    public StoreBuilder<?> builder(
            String name, Distinctness distinctness, @Nullable Serde<I> serde, Serde<byte[]> values) {
        StoreBuilder<?> builder = storeSupplier instanceof WindowBytesStoreSupplier given
                ? Stores.timestampedWindowStoreBuilder(given, serde, values)
                : DefaultedStoreBuilder.of(
                        dslStoreSuppliers,
                        kind -> Stores.timestampedWindowStoreBuilder(
                                kind.windowStore(params(name, distinctness)), serde, values));
        return withLogging(builder, loggingEnabled, topicConfig);
    }

    private static DslWindowParams params(String name, Distinctness distinctness) {
        return new DslWindowParams(
                name,
                Duration.ofMillis(distinctness.retentionMs()),
                Duration.ofMillis(distinctness.windowMs()),
                false,
                EmitStrategy.onWindowUpdate(),
                false,
                DslStoreFormat.TIMESTAMPED);
    }
}
