package io.streamwright.dsl.operator.join;

import io.streamwright.dsl.operator.Change;
import io.streamwright.dsl.operator.StoredTable;
import io.streamwright.dsl.operator.TableRole;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.EmitOnCommit;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import org.jspecify.annotations.Nullable;

/**
 * Merges the results of both sides of a table join into one table.
 *
 * <p>Confined to the task's thread.
 */
public final class MergeResults<K, V> extends ContextualProcessor<K, Change<V>, K, Change<V>> implements EmitOnCommit {
    private final TableRole role;
    private @Nullable StoredTable<K, V> table;

    private MergeResults(TableRole role) {
        this.role = role;
    }

    public static <K, V> ProcessorSupplier<K, Change<V>, K, Change<V>> in(TableRole role) {
        return () -> new MergeResults<>(role);
    }

    @Override
    public void init(ProcessorContext<K, Change<V>> context) {
        super.init(context);
        table = StoredTable.open(context, role);
    }

    @Override
    public void process(Record<K, Change<V>> record) {
        if (table == null) {
            context().forward(record);
            return;
        }

        table.update(record, record.value().newValue());
    }

    @Override
    public void emitPending() {
        if (table != null) {
            table.emitPending();
        }
    }
}
