package io.streamwright.state;

import static java.util.Objects.requireNonNull;

import io.streamwright.state.spec.OperatorRows;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.jspecify.annotations.Nullable;

/**
 * Declares the store that holds a processor's timers. Add its {@link #builder} to the topology and connect it like any other
 * store, then open it with {@link io.streamwright.processor.api.ProcessingContext#timers}. This is a Streamwright extension.
 *
 * @param keySerde null selects the configured default
 * @param payloadSerde null selects the configured default value serde
 * @param <K> the keys that timers belong to
 * @param <P> the payload of a timer
 */
public record TimerStore<K extends @Nullable Object, P extends @Nullable Object>(
        String name, @Nullable Serde<K> keySerde, @Nullable Serde<P> payloadSerde) {

    /** Checks the name. */
    public TimerStore {
        requireNonNull(name, "name cannot be null");
    }

    /** Returns a builder of the store, which is persistent and has a changelog. */
    public StoreBuilder<?> builder() {
        // A payload can itself be a row that holds the user's value.
        OperatorRows.Holding rows = payloadSerde instanceof OperatorRows.Holding inner
                ? new OperatorRows.Holding(inner.kind(), keySerde, inner.values(), null)
                : new OperatorRows.Holding(OperatorRows.Kind.TIMERS, keySerde, payloadSerde, null);
        return Stores.keyValueStoreBuilder(Stores.persistentKeyValueStore(name), Serdes.Bytes(), rows);
    }
}
