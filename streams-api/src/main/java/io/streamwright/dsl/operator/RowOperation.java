package io.streamwright.dsl.operator;

import io.streamwright.kstream.ValueMapperWithKey;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.state.ValueAndTimestamp;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Computes the rows of a non-materialized table from those of its parent when a join looks them up. */
public interface RowOperation<K extends @Nullable Object, V, VOut> {

    /**
     * The function with which one join processor transforms the parent table's rows that it looks up. Confined to the
     * task's thread.
     */
    @FunctionalInterface
    interface Opened<K extends @Nullable Object, V, VOut> {
        /** Transforms a row. Null, as argument or result, means that there is no row. */
        @Nullable
        ValueAndTimestamp<VOut> of(K key, @Nullable ValueAndTimestamp<V> row);

        /** Releases resources; called once. */
        default void close() {}
    }

    /** Returns the names of the stores that the operation needs. */
    Set<String> stores();

    /**
     * Creates the function with which the processor of {@code context} transforms the rows it looks up. The processor
     * must be connected to {@link #stores()}.
     */
    Opened<K, V, VOut> open(ProcessorContext<?, ?> context);

    /** Returns the operation for a caller that stores its results, and so runs it once for each row. */
    default RowOperation<K, V, VOut> forStoring() {
        return this;
    }

    /** Returns an operation that maps the values of existing rows. */
    static <K extends @Nullable Object, V, VOut> RowOperation<K, V, VOut> of(
            ValueMapperWithKey<? super K, ? super V, ? extends @Nullable VOut> mapper) {
        return new RowOperation<>() {
            @Override
            public Set<String> stores() {
                return Set.of();
            }

            @Override
            public Opened<K, V, VOut> open(ProcessorContext<?, ?> context) {
                return (key, row) -> row == null
                        ? null
                        : ValueAndTimestamp.<VOut>make(mapper.apply(key, row.value()), row.timestamp());
            }
        };
    }
}
