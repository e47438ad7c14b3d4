package io.streamwright.jdbc;

import com.google.common.base.Ascii;
import io.streamwright.jdbc.TableColumn.Storage;
import java.math.BigDecimal;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The SQL of SQLite, which keeps times and decimals as text. */
final class SqliteDialect implements Dialect {
    private static final String MARK = "streamwright_mirror_";

    /** Has a fixed length, so that the text sorts by time. */
    private static final DateTimeFormatter INSTANT =
            new DateTimeFormatterBuilder().appendInstant(6).toFormatter(Locale.ROOT);

    @Override
    public String typeName(ColumnType type, boolean isKey) {
        return switch (type) {
            case TEXT, UUID, DECIMAL, INSTANT, DATE, DATE_TIME -> "TEXT";
            case BOOLEAN, INTEGER, BIGINT -> "INTEGER";
            case DOUBLE -> "REAL";
            case BYTES -> "BLOB";
        };
    }

    /** SQLite takes an unknown name in double quotes for a string. */
    @Override
    public String quote(String identifier) {
        return '`' + identifier.replace("`", "``") + '`';
    }

    @Override
    public void bind(PreparedStatement statement, int index, ColumnType type, @Nullable Object value)
            throws SQLException {
        if (type == ColumnType.DOUBLE && value instanceof Number number && Double.isNaN(number.doubleValue())) {
            throw new IllegalArgumentException("SQLite would store NaN as null");
        }
        statement.setObject(index, value == null ? null : stored(type, value));
    }

    private static Object stored(ColumnType type, Object value) {
        return switch (type) {
            case INSTANT -> INSTANT.format((Instant) value);
            case DECIMAL -> ((BigDecimal) value).toString();
            case UUID, DATE, DATE_TIME -> value.toString();
            case TEXT, BOOLEAN, INTEGER, BIGINT, DOUBLE, BYTES -> value;
        };
    }

    @Override
    public List<TableColumn> columns(Session session, TableName table) throws SQLException {
        // No pragma has the collation of a column.
        boolean hasCollation = describe(session, table).stream()
                .anyMatch(sql -> Ascii.toUpperCase(sql).contains("COLLATE"));
        return session.query(
                "SELECT name, type, `notnull` AND dflt_value IS NULL AND pk = 0 FROM pragma_table_info(?, ?)",
                row -> {
                    Storage storage = affinityOf(Ascii.toUpperCase(row.getString(2)));
                    boolean mergesKeys = hasCollation || (storage != Storage.TEXT && storage != Storage.ANY);
                    return new TableColumn(
                            row.getString(1),
                            row.getString(2),
                            storage,
                            OptionalInt.empty(),
                            row.getBoolean(3),
                            mergesKeys);
                },
                table.table(),
                table.schema().orElse("main"));
    }

    /** The first rule that matches a part of the type's name applies. */
    private static Storage affinityOf(String type) {
        if (type.contains("INT")) {
            return Storage.NUMERIC_AFFINITY;
        }
        if (Stream.of("CHAR", "CLOB", "TEXT").anyMatch(type::contains)) {
            return Storage.TEXT;
        }
        if (type.isEmpty() || type.contains("BLOB")) {
            return Storage.ANY;
        }
        return Stream.of("REAL", "FLOA", "DOUB").anyMatch(type::contains)
                ? Storage.REAL_AFFINITY
                : Storage.NUMERIC_AFFINITY;
    }

    @Override
    public List<String> describe(Session session, TableName table) throws SQLException {
        return session.query(
                "SELECT sql FROM " + quote(table.schema().orElse("main")) + ".sqlite_master"
                        + " WHERE tbl_name = ? COLLATE NOCASE AND (type = 'table' OR sql LIKE 'CREATE UNIQUE%' OR name GLOB ?) ORDER BY name",
                row -> row.getString(1),
                table.table(),
                MARK + "*");
    }

    /** The mark is an index with a random name. It has no entries and names no column, so it restricts no change of the table. */
    @Override
    public void mark(Session session, TableName table) throws SQLException {
        if (describe(session, table).stream().noneMatch(sql -> sql.contains(MARK))) {
            String name = MARK
                    + session.query("SELECT hex(randomblob(8))", row -> row.getString(1))
                            .get(0);
            session.update("CREATE INDEX " + new TableName(table.schema(), name).quoted(this) + " ON "
                    + quote(table.table()) + " (0) WHERE 0");
        }
    }

    @Override
    public String randomLong() {
        return "random()";
    }

    @Override
    public String grant(Session session, String privileges, String table) {
        return "-- SQLite has no grants: make its file and directory writable";
    }

    @Override
    public boolean hasOneWriter() {
        return true;
    }

    /** No setting is transactional, and a commit fails if no transaction is open. */
    @Override
    public void settle(Session session) {}

    /**
     * SQLite rolls back by itself after some errors, such as a full disk. The driver does not notice, and each statement then
     * commits at once. A savepoint begins a transaction unless one is open.
     */
    @Override
    public void begin(Session session) throws SQLException {
        session.update("SAVEPOINT streamwright");
    }

    /** A rollback fails if no transaction is open. */
    @Override
    public void rollBack(Session session) throws SQLException {
        begin(session);
        session.connection().rollback();
    }
}
