package io.streamwright.dsl.operator;

import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.EmitOnCommit;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Forwards the updates of a cogroup's aggregators. With caching, a row that several of them change yields one update
 * per transaction.
 *
 * <p>Confined to the task's thread.
 */
public final class MergeUpdates<K, V> extends ContextualProcessor<K, CogroupUpdate<K, V>, K, Change<V>>
        implements EmitOnCommit {
    private final TableRole role;
    private @Nullable TableUpdates<K, V> updates;

    private MergeUpdates(TableRole role) {
        this.role = role;
    }

    public static <K, V> ProcessorSupplier<K, CogroupUpdate<K, V>, K, Change<V>> in(TableRole role) {
        return () -> new MergeUpdates<>(role);
    }

    @Override
    public void init(ProcessorContext<K, Change<V>> context) {
        super.init(context);
        updates = TableUpdates.of(context, role);
    }

    @Override
    public void process(Record<K, CogroupUpdate<K, V>> record) {
        TableUpdates<K, V> current = Objects.requireNonNull(updates, "updates of a table");
        CogroupUpdate<K, V> update = record.value();
        current.send(record, update.value(), update.timestamp(), update.before(), update.after());
    }

    @Override
    public void emitPending() {
        if (updates != null) {
            updates.emitPending();
        }
    }
}
