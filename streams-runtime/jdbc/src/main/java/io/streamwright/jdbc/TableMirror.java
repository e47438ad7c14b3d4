package io.streamwright.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.google.common.hash.Hashing;
import io.streamwright.errors.InvalidConfigurationTransactionException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Matches the columns of a mirrored table with those that the database has. */
record TableMirror<K, V>(TableName name, Columns<K> key, Columns<V> value, boolean creates, boolean rounds)
        implements Target<K, V> {
    @Override
    public Batches<K, V> prepare(Transactions transactions) throws SQLException {
        Dialect dialect = transactions.dialect();
        Schema schema = new Schema(transactions, name, "SELECT, INSERT, UPDATE, DELETE");
        if (!schema.exists()) {
            TableIdentity.noteMissing(transactions, name);
        }
        schema.require(ddl(dialect), creates);
        TableIdentity table = TableIdentity.check(transactions, name);
        List<TableColumn> existing = transactions.rollBack(session -> dialect.columns(session, name));
        List<String> missing = new ArrayList<>();
        var rows = new TableRows<>(
                dialect,
                table,
                resolve(key.list(), existing, missing, dialect, true),
                resolve(values(), existing, missing, dialect, false));
        if (!missing.isEmpty()) {
            throw schema.mend("lacks columns. To add them,", String.join("; ", missing), null);
        }
        for (TableColumn column : existing) {
            if (column.isRequired() && !rows.names().contains(column.name())) {
                throw schema.mend(
                        "requires column " + column.name() + ", which the sink does not write. Add it to the sink, or",
                        "ALTER TABLE " + name.quoted(dialect) + " ALTER COLUMN " + dialect.quote(column.name())
                                + " SET DEFAULT ...",
                        null);
            }
        }
        boolean isInUtc = transactions.rollBack(dialect::isInUtc);
        for (BoundColumn<?> column : rows.columns()) {
            checkType(column, dialect);
            if (!isInUtc) {
                checkZone(column, dialect, table);
            }
        }
        checkStatements(schema, rows, dialect);
        return rows;
    }

    /** Returns a hash of the names of the table and of the columns that are written. */
    long fingerprint() {
        String columns = Stream.concat(key.list().stream(), values().stream())
                .map(Column::name)
                .sorted()
                .collect(joining(","));
        return Hashing.farmHashFingerprint64()
                .hashString(name + ":" + columns, UTF_8)
                .asLong();
    }

    private List<Column<V>> values() {
        return value.list().stream()
                .filter(column -> key.list().stream().noneMatch(other -> other.resembles(column.name())))
                .toList();
    }

    private String ddl(Dialect dialect) {
        Stream<String> keys = key.list().stream().map(column -> definition(column, dialect, true) + " NOT NULL");
        Stream<String> values = values().stream().map(column -> definition(column, dialect, false));
        return "CREATE TABLE IF NOT EXISTS " + name.quoted(dialect) + " ("
                + Stream.concat(keys, values).collect(joining(", ")) + ", PRIMARY KEY ("
                + dialect.quote(key.list().stream().map(Column::name).toList()) + "))" + dialect.tableOptions();
    }

    private static String definition(Column<?> column, Dialect dialect, boolean isKey) {
        return dialect.quote(column.name()) + " " + dialect.typeName(column.type(), isKey);
    }

    /** Returns the columns that the table has, and adds a statement to {@code missing} for each other. */
    private <T> List<BoundColumn<T>> resolve(
            List<Column<T>> wanted, List<TableColumn> existing, List<String> missing, Dialect dialect, boolean isKey) {
        List<BoundColumn<T>> resolved = new ArrayList<>();
        for (Column<T> column : wanted) {
            Optional<TableColumn> found = existing.stream()
                    .filter(stored -> column.resembles(stored.name()))
                    .max(Comparator.comparing(stored -> stored.name().equals(column.name())));
            if (found.isEmpty()) {
                missing.add(
                        "ALTER TABLE " + name.quoted(dialect) + " ADD COLUMN " + definition(column, dialect, isKey));
            }
            found.ifPresent(stored -> resolved.add(new BoundColumn<>(column, stored, isKey, rounds && !isKey)));
        }
        return resolved;
    }

    private void checkType(BoundColumn<?> column, Dialect dialect) {
        if (!column.fits()) {
            throw unfit(column, dialect, "would change the sink's values. Convert those in the sink");
        }
    }

    /** Instants in a table without a recorded zone were left to the session's, so their keys differ from those that are written now. */
    private void checkZone(BoundColumn<?> column, Dialect dialect, TableIdentity table) {
        if (column.isLocalTime() && column.stored().storage() == TableColumn.Storage.ZONED_TIME) {
            throw unfit(
                    column,
                    dialect,
                    "would convert local times by the session's time zone, which is not UTC. Write an Instant");
        }
        if (column.isKey() && column.convertsInstants(dialect) && table.id().isEmpty()) {
            throw unfit(
                    column,
                    dialect,
                    "has rows that may be shifted by the session's time zone, while the sink writes UTC."
                            + " Convert them, and then connect in UTC");
        }
    }

    private RuntimeException unfit(BoundColumn<?> column, Dialect dialect, String problem) {
        return new InvalidConfigurationTransactionException("column " + column.name() + " of table " + name
                + " has type " + column.stored().typeName() + ", and " + problem + ", or change the type to "
                + dialect.typeName(column.source().type(), column.isKey()));
    }

    private void checkStatements(Schema schema, TableRows<K, V> rows, Dialect dialect) throws SQLException {
        try {
            schema.requireGrants(session -> {
                dialect.checkUniqueKey(session, name, rows.keyNames(), rows.names());
                return rows.explain(session);
            });
        } catch (SQLException e) {
            if (SqlErrors.kindOf(e) != SqlErrors.Kind.NO_UNIQUE_KEY) {
                throw e;
            }
            throw schema.mend(
                    "has no primary or unique key on exactly " + rows.keyNames() + ". To add one,",
                    "CREATE UNIQUE INDEX " + dialect.quote(name.table() + "_key") + " ON " + name.quoted(dialect) + " ("
                            + dialect.quote(rows.keyNames()) + ")",
                    null);
        }
    }
}
