package io.streamwright.dsl.operator.streamjoin;

import io.streamwright.dsl.operator.DroppedRecords;
import io.streamwright.dsl.operator.window.StreamTime;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.topology.ExpiringStore;
import io.streamwright.topology.Undoable;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the records of one side of a stream-stream join to that side's window store, and forwards them to the join
 * processor.
 *
 * <p>Confined to the task's thread.
 */
public final class KeepRecords<K, V> extends ContextualProcessor<@Nullable K, @Nullable V, @Nullable K, @Nullable V>
        implements Undoable {
    private static final Logger logger = LoggerFactory.getLogger(KeepRecords.class);

    private final String storeName;
    private @Nullable KeptRecords<K, V> store;

    private KeepRecords(String storeName) {
        this.storeName = storeName;
    }

    /**
     * Returns the supplier of the processor that writes one join side's records to the window store {@code storeName},
     * which must retain duplicates.
     */
    @SuppressWarnings("NullAway") // it ignores the supplier's type arguments in a lambda
    public static <K, V> ProcessorSupplier<@Nullable K, @Nullable V, @Nullable K, @Nullable V> in(String storeName) {
        return () -> new KeepRecords<>(storeName);
    }

    @Override
    public void init(ProcessorContext<@Nullable K, @Nullable V> context) {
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
        if (key != null && record.value() != null) {
            reportIfExpired(records.store(), record.timestamp());
        }
        context().forward(record);
    }

    /** A record that the store did not keep still joins the stored records of the other side, but no later ones. */
    private void reportIfExpired(StateStore kept, long timestamp) {
        long streamTimeMs = StreamTime.in(kept);
        if (timestamp < streamTimeMs && kept instanceof ExpiringStore expiring && expiring.hasExpired(timestamp)) {
            DroppedRecords.late(
                    logger,
                    context(),
                    "its join window is closed: timestamp=" + timestamp + ", and the newest record of its side has "
                            + streamTimeMs);
        }
    }
}
