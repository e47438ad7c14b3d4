package io.streamwright.dsl.operator;

import io.streamwright.processor.api.ProcessorSupplier;
import java.util.Optional;

/**
 * A table operator whose {@link TableRole} is not known yet.
 *
 * <p>Whether a table is materialized or sends old values depends on downstream operators, so it is decided only when
 * the topology is built.
 */
@FunctionalInterface
public interface TableOperation {

    /** Returns the processor supplier for the given role. */
    ProcessorSupplier<?, ?, ?, ?> inRole(TableRole role);

    /** Returns when windows close, if this operator is a windowed aggregation. */
    default Optional<WindowClosing> closing() {
        return Optional.empty();
    }

    /** Marks an operation as a windowed aggregation. */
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
