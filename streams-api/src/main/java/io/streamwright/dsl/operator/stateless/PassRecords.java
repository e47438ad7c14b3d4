package io.streamwright.dsl.operator.stateless;

import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import org.jspecify.annotations.Nullable;

/** Forwards records unchanged, at a merge or at the start of a branch. */
public final class PassRecords<K extends @Nullable Object, V extends @Nullable Object>
        extends ContextualProcessor<K, V, K, V> {

    private PassRecords() {}

    public static <K extends @Nullable Object, V extends @Nullable Object> ProcessorSupplier<K, V, K, V> all() {
        return () -> new PassRecords<>();
    }

    @Override
    public void process(Record<K, V> record) {
        context().forward(record);
    }
}
