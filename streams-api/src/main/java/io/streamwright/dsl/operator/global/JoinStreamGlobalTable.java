package io.streamwright.dsl.operator.global;

import io.streamwright.dsl.operator.DroppedRecords;
import io.streamwright.dsl.operator.TableStores;
import io.streamwright.kstream.KeyValueMapper;
import io.streamwright.kstream.ValueJoinerWithStreamAndMappedKey;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.state.TimestampedKeyValueStore;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.topology.DropReason;
import io.streamwright.topology.Undoable;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins each stream record with the global table's current row for the key that the key selector returns.
 *
 * <p>Records with a null value are dropped without calling the selector. If the selected key is null, an inner join
 * drops the record and a left join joins it with null (KIP-962). Results keep the record's key, timestamp and headers.
 *
 * <p>Confined to the task's thread.
 */
public final class JoinStreamGlobalTable<K extends @Nullable Object, V, KTable, VTable, VOut extends @Nullable Object>
        extends ContextualProcessor<K, @Nullable V, K, VOut> implements Undoable {
    private static final Logger logger = LoggerFactory.getLogger(JoinStreamGlobalTable.class);

    private final String storeName;
    private final boolean keepsUnmatched;
    private final KeyValueMapper<K, V, @Nullable KTable> keySelector;
    private final ValueJoinerWithStreamAndMappedKey<K, @Nullable KTable, V, @Nullable VTable, VOut> joiner;
    private @Nullable TimestampedKeyValueStore<KTable, VTable> rows;

    private JoinStreamGlobalTable(
            String storeName,
            boolean keepsUnmatched,
            KeyValueMapper<K, V, @Nullable KTable> keySelector,
            ValueJoinerWithStreamAndMappedKey<K, @Nullable KTable, V, @Nullable VTable, VOut> joiner) {
        this.storeName = storeName;
        this.keepsUnmatched = keepsUnmatched;
        this.keySelector = keySelector;
        this.joiner = joiner;
    }

    /** Returns the processor supplier, for a left join if {@code keepsUnmatched} is set. */
    @SuppressWarnings("NullAway") // it ignores the supplier's type arguments in a lambda
    public static <K extends @Nullable Object, V, KTable, VTable, VOut extends @Nullable Object>
            ProcessorSupplier<K, @Nullable V, K, VOut> with(
                    String storeName,
                    boolean keepsUnmatched,
                    KeyValueMapper<K, V, @Nullable KTable> keySelector,
                    ValueJoinerWithStreamAndMappedKey<K, @Nullable KTable, V, @Nullable VTable, VOut> joiner) {
        return () -> new JoinStreamGlobalTable<>(storeName, keepsUnmatched, keySelector, joiner);
    }

    @Override
    public void init(ProcessorContext<K, VOut> context) {
        super.init(context);
        rows = TableStores.table(context, storeName);
    }

    @Override
    public void process(Record<K, @Nullable V> record) {
        K key = record.key();
        V value = record.value();
        if (value == null) {
            DroppedRecords.report(logger, context(), "a record that is joined with a global table needs a value");
            return;
        }
        KTable tableKey = keySelector.apply(key, value);
        if (key == null && tableKey == null && !keepsUnmatched) {
            DroppedRecords.report(logger, context(), "the key selector of a join with a global table returned no key");
            return;
        }
        VTable row = tableKey == null ? null : row(tableKey);
        if (row != null || keepsUnmatched) {
            context().forward(record.withValue(joiner.apply(key, tableKey, value, row)));
        } else {
            DroppedRecords.intended(context(), DropReason.UNMATCHED);
        }
    }

    private @Nullable VTable row(KTable tableKey) {
        return ValueAndTimestamp.getValueOrNull(
                Objects.requireNonNull(rows, "rows of a global table").get(tableKey));
    }
}
