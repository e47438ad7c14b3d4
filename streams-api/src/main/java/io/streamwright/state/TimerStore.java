package io.streamwright.state;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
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
                ? new OperatorRows.Holding(
                        inner.kind(),
                        inner.values(),
                        (key, value) -> payloadIn(key, value)
                                .flatMap(payload -> inner.finder().apply(key, payload.value())))
                : new OperatorRows.Holding(OperatorRows.Kind.TIMERS, payloadSerde, TimerStore::payloadIn);
        return Stores.keyValueStoreBuilder(Stores.persistentKeyValueStore(name), Serdes.Bytes(), rows);
    }

    /** A timer's row has a type other than 0 and a due time that is not negative. A 1 precedes its payload. */
    private static Optional<OperatorRows.Held> payloadIn(byte[] key, byte[] value) {
        return key.length > 1 && key[0] != 0 && key[1] >= 0 && value[0] == 1
                ? Optional.of(new OperatorRows.Held(Arrays.copyOfRange(value, 1, value.length), new Header[0]))
                : Optional.empty();
    }
}
