package io.streamwright.jdbc;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Sets the parameters of a statement from a record. It may be called again for a record, and by several threads. */
@FunctionalInterface
public interface StatementBinder<K extends @Nullable Object, V extends @Nullable Object> {
    /**
     * Sets every parameter, and does not run the statement. An unchecked exception rejects the record, which then goes to
     * the production exception handler; a {@code ClassCastException} indicates a wrong serde and stops the application.
     */
    void bind(PreparedStatement statement, K key, V value) throws SQLException;
}
