package io.streamwright.dsl.operator;

import io.streamwright.processor.api.ProcessorSupplier;
import java.util.Optional;

/**
 * A factory for the processor supplier of a table operator, called when the topology is built.
 *
 * <p>Whether a table is materialized or sends old values (its {@link TableRole}) depends on downstream operators, so it
 * is not yet known at the DSL call.
 */
@FunctionalInterface
public interface TableOperation {

    /**
     * Returns the operator's processor supplier.
     *
     * @param role whether the table is materialized, caches its updates and sends old values
     */
    ProcessorSupplier<?, ?, ?, ?> inRole(TableRole role);

    /** Returns when windows close, if this operator is a windowed aggregation. */
    default Optional<WindowClosing> closing() {
        return Optional.empty();
    }

    /**
     * Wraps the {@code operation} of a windowed aggregation so that it also reports {@code closing}, which tells
     * downstream operators when its windows close.
     */
    static TableOperation inWindows(WindowClosing closing, TableOperation operation) {
        return new TableOperation() {
            @Override
            public ProcessorSupplier<?, ?, ?, ?> inRole(TableRole role) {
                return operation.inRole(role);
            }

            @Override
            public Optional<WindowClosing> closing() {
                return Optional.of(closing);
            }
        };
    }
}
