package io.streamwright.dsl.operator.async;

import static java.util.Objects.requireNonNull;

import io.streamwright.kstream.Async;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.state.spec.OperatorRows;
import io.streamwright.topology.DelaysRecords;
import io.streamwright.topology.OperatorNotes;
import java.time.Duration;
import java.util.Set;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the processors of an asynchronous operator.
 *
 * @param keySerde that of its input; null for the configured default
 * @param valueSerde the same for values
 * @param batchSize the most records in one call
 * @param batchWait how long a record waits for its batch to fill
 */
public record CallOperator<K extends @Nullable Object, V extends @Nullable Object>(
        String name,
        String store,
        @Nullable Serde<K> keySerde,
        @Nullable Serde<V> valueSerde,
        Async<K, V> options,
        Caller<K, V> caller,
        int batchSize,
        Duration batchWait)
        implements ProcessorSupplier<K, V, K, Object>, DelaysRecords {

    @Override
    public Cause cause() {
        return Cause.CALL;
    }

    @Override
    public boolean isUnnamedCall() {
        return options.name() == null;
    }

    @Override
    public Set<StoreBuilder<?>> stores() {
        return Set.of(Stores.keyValueStoreBuilder(
                Stores.persistentKeyValueStore(store),
                Serdes.Integer(),
                new OperatorRows.Holding(OperatorRows.Kind.CALLS, keySerde, valueSerde, null)));
    }

    @Override
    public Processor<K, V, K, Object> get() {
        return new Processor<>() {
            private @Nullable CallScheduler<K, V> calls;

            @Override
            public void init(ProcessorContext<K, Object> context) {
                calls = new CallScheduler<>(CallOperator.this, context);
                OperatorNotes.of(context).host().run(calls);
            }

            @Override
            public void process(Record<K, V> record) {
                requireNonNull(calls).add(record);
            }
        };
    }
}
