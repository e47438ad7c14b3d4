package io.streamwright.dsl.operator.streamjoin;

import io.streamwright.dsl.operator.window.StreamTime;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes the records of one side of a stream-stream join to that side's window store, and forwards them to the join
 * processor.
 *
 * <p>Confined to the task's thread.
 */
public final class KeepRecords<K, V> extends ContextualProcessor<@Nullable K, @Nullable V, @Nullable K, Kept<V>> {
    private final String storeName;
    private @Nullable KeptRecords<K, V> store;

    private KeepRecords(String storeName) {
        this.storeName = storeName;
    }

    /**
     * Returns the supplier of the processor that writes one join side's records to the window store {@code storeName},
     * which must retain duplicates.
     */
    public static <K, V> ProcessorSupplier<@Nullable K, @Nullable V, @Nullable K, Kept<V>> in(String storeName) {
        return () -> new KeepRecords<>(storeName);
    }

    @Override
    public void init(ProcessorContext<@Nullable K, Kept<V>> context) {
        super.init(context);
        store = KeptRecords.in(context, storeName);
    }

    @Override
    public void process(Record<@Nullable K, @Nullable V> record) {
        KeptRecords<K, V> records = Objects.requireNonNull(store, "store of a joined stream");
        K key = record.key();
        if (key != null) {
            records.keep(key, record);
        }
        context().forward(record.withValue(new Kept<>(record.value(), StreamTime.in(records.store()))));
    }
}
