package io.streamwright.jdbc;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.streamwright.errors.InvalidConfigurationTransactionException;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** The SQL in which the supported databases differ. Implementations are immutable. */
interface Dialect {
    static Dialect of(DatabaseMetaData database) throws SQLException {
        String product = database.getDatabaseProductName();
        return switch (product) {
            case "PostgreSQL" -> new PostgresDialect();
            case "SQLite" -> new SqliteDialect();
            case "MariaDB", "MySQL" ->
                new MySqlDialect(database.getDatabaseProductVersion().contains("MariaDB"));
            default ->
                throw new InvalidConfigurationTransactionException(
                        "the JDBC sink supports PostgreSQL, MariaDB, MySQL and SQLite, but not " + product);
        };
    }

    static void checkIdentifier(String what, String name) {
        checkArgument(
                !requireNonNull(name, what + " cannot be null").isEmpty() && name.indexOf('\0') < 0,
                "the name of a %s cannot be empty or contain a NUL character",
                what);
    }

    default String quote(String identifier) {
        return '"' + identifier.replace("\"", "\"\"") + '"';
    }

    default String quote(List<String> identifiers) {
        return identifiers.stream().map(this::quote).collect(joining(", "));
    }

    String typeName(ColumnType type, boolean isKey);

    /** Returns what follows the columns of a {@code CREATE TABLE}. */
    default String tableOptions() {
        return "";
    }

    void bind(PreparedStatement statement, int index, ColumnType type, @Nullable Object value) throws SQLException;

    /** Returns the part of an upsert between its values and its assignments. */
    default String onConflict(List<String> key) {
        return "ON CONFLICT (" + quote(key) + ") DO UPDATE SET";
    }

    /** Returns the value that an upsert would have inserted into a column. */
    default String proposedValue(String column) {
        return "excluded." + quote(column);
    }

    List<TableColumn> columns(Session session, TableName table) throws SQLException;

    /** Returns whether the session's time zone decides how a column stores an instant from {@link #bind}. */
    default boolean convertsInstants(TableColumn.Storage storage) {
        return false;
    }

    /** Returns whether the session's time zone is UTC in winter and in summer. */
    default boolean isInUtc(Session session) throws SQLException {
        return true;
    }

    /**
     * Runs work without the session's settings that replace values: 0 by a generated number, or an empty string by null.
     *
     * @param inUtc whether the work also binds instants that the session's zone would convert
     */
    default <T> T verbatim(Session session, boolean inUtc, Transactions.Work<T> work) throws SQLException {
        return work.run(session);
    }

    /** Returns a quoted column as text, without padding. */
    default String asText(String column) {
        return "CAST(" + column + " AS TEXT)";
    }

    /** Returns a part of a {@code UNION} that reads the same versions of rows as a write does. */
    default String readingLatest(String select) {
        return select;
    }

    /** Returns facts from the catalog that change when a table's columns do, and if possible when it is recreated. */
    List<String> describe(Session session, TableName table) throws SQLException;

    /** Gives a table something that {@link #describe} reports and a recreated table lacks, if the catalog has nothing of that kind. */
    default void mark(Session session, TableName table) throws SQLException {}

    /** Returns an expression for a random integer. */
    String randomLong();

    /** Returns the {@code ALTER TABLE} action that a table needs to commit and recover together with the positions. */
    default Optional<String> toTransactional(Session session, TableName table) throws SQLException {
        return Optional.empty();
    }

    /** Checks that upserts find their row by the key, unless planning the upsert checks that. */
    default void checkUniqueKey(Session session, TableName table, List<String> key, List<String> written)
            throws SQLException {}

    /** Returns the statement that gives the session's user privileges on a quoted table. */
    String grant(Session session, String privileges, String table) throws SQLException;

    /** Returns whether only one connection can write at a time. */
    default boolean hasOneWriter() {
        return false;
    }

    /** Commits a transaction that a pool without auto-commit has begun, by a test or a setting that a rollback would undo. */
    default void settle(Session session) throws SQLException {
        session.connection().commit();
    }

    /** Lowers the isolation of the next transaction, if the connection's level makes unrelated writers abort each other. */
    default void relaxIsolation(Session session) throws SQLException {}

    /** Sets the session up for a transaction, which the server must end if this client falls silent for the timeout. */
    default void begin(Session session) throws SQLException {}

    /** Returns a condition that is false in a session which a driver has silently opened after {@link #begin}. */
    default String hasBegun() {
        return "1 = 1";
    }

    /**
     * Meets the refusals that a trial would escape: those of a commit, and of work that only some rows need.
     *
     * @param partition whose position the transaction has moved
     */
    default void completeTrial(Session session, TopicPartition partition) throws SQLException {}

    /** Rolls back a transaction that has failed. */
    default void rollBack(Session session) throws SQLException {
        session.connection().rollback();
    }

    /** Undoes {@link #begin} after the transaction. */
    default void end(Session session) throws SQLException {}

    /** Ends a transaction that keeps a partition's position locked and that {@link #begin} may not end. */
    default void endStalledWriter(Session session, TopicPartition partition) throws SQLException {}
}
