package io.streamwright.dsl.operator;

import io.streamwright.processor.api.ProcessorSupplier;
import java.util.Optional;

/**
 * A table operator before its role is known. Immutable.
 *
 * <p>Which tables are kept, and which send old values, depends on what the program does with them later; it is known only when the
 * program is built.
 */
@FunctionalInterface
public interface TableOperation {

    /** Returns the processors that do the work in this role. */
    ProcessorSupplier<?, ?, ?, ?> inRole(TableRole role);

    /** Returns when windows close, if this operator is a windowed aggregation. */
    default Optional<WindowClosing> closing() {
        return Optional.empty();
    }

    /**
     * Says that an operator puts records into windows.
     *
     * @param closing when they close
     * @param operation the operator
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
