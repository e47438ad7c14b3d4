package io.streamwright.jdbc;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.collect.SetMultimap;
import io.streamwright.errors.InvalidConfigurationTransactionException;
import io.streamwright.jdbc.TableColumn.Storage;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The SQL of MariaDB and MySQL, which keep an instant as a time in UTC. */
record MySqlDialect(boolean isMariaDb) implements Dialect {
    private static final String OF_TABLE = " WHERE table_schema = COALESCE(?, DATABASE()) AND table_name = ?";

    @Override
    public String quote(String identifier) {
        return '`' + identifier.replace("`", "``") + '`';
    }

    /** The default collations would merge keys that differ in case, accents or trailing spaces. */
    @Override
    public String typeName(ColumnType type, boolean isKey) {
        return switch (type) {
            case TEXT ->
                isKey
                        ? "VARCHAR(255) COLLATE " + (isMariaDb ? "utf8mb4_nopad_bin" : "utf8mb4_0900_bin")
                        : "LONGTEXT CHARACTER SET utf8mb4";
            case UUID -> "CHAR(36)";
            case BOOLEAN, INTEGER, BIGINT, DOUBLE, DATE -> type.name();
            case DECIMAL -> "DECIMAL(65, 30)";
            case INSTANT, DATE_TIME -> "DATETIME(6)";
            case BYTES -> isKey ? "VARBINARY(255)" : "LONGBLOB";
        };
    }

    @Override
    public String tableOptions() {
        return " ENGINE = InnoDB";
    }

    @Override
    public void bind(PreparedStatement statement, int index, ColumnType type, @Nullable Object value)
            throws SQLException {
        if (value == null) {
            statement.setNull(index, type.jdbcType());
        } else if (value instanceof Instant time) {
            statement.setObject(index, LocalDateTime.ofInstant(time, ZoneOffset.UTC));
        } else if (type == ColumnType.DOUBLE && !Double.isFinite(((Number) value).doubleValue())) {
            throw new IllegalArgumentException("the database cannot store " + value); // it would be a syntax error
        } else {
            statement.setObject(index, type == ColumnType.UUID ? value.toString() : value);
        }
    }

    @Override
    public String onConflict(List<String> key) {
        return "ON DUPLICATE KEY UPDATE";
    }

    @Override
    public String proposedValue(String column) {
        return "VALUES(" + quote(column) + ")";
    }

    @Override
    public List<TableColumn> columns(Session session, TableName table) throws SQLException {
        String schema = table.schema().orElse(null);
        return session.query(
                "SELECT column_name, column_type, data_type,"
                        + " COALESCE(datetime_precision, numeric_scale, character_maximum_length, IF(data_type = 'bit', 0, NULL)),"
                        + " is_nullable = 'NO' AND column_default IS NULL AND extra = '',"
                        + " COALESCE(collation_name, data_type) NOT REGEXP 'nopad_bin|0900_bin|binary|blob|uuid'"
                        + " OR column_name IN (SELECT column_name FROM information_schema.statistics" + OF_TABLE
                        + " AND non_unique = 0 AND sub_part IS NOT NULL) FROM information_schema.columns" + OF_TABLE,
                TableColumn.reader(MySqlDialect::storageOf),
                schema,
                table.table(),
                schema,
                table.table());
    }

    private static Storage storageOf(String type) {
        return switch (type) {
            case "varchar", "tinytext", "text", "mediumtext", "longtext" -> Storage.TEXT;
            case "char" -> Storage.PADDED_TEXT;
            case "varbinary", "tinyblob", "blob", "mediumblob", "longblob" -> Storage.BYTES;
            case "binary" -> Storage.PADDED_BYTES;
            case "bit", "tinyint", "smallint", "mediumint", "int", "bigint", "decimal" -> Storage.DECIMAL;
            case "float" -> Storage.FLOAT;
            case "double" -> Storage.DOUBLE;
            case "year" -> Storage.YEAR;
            case "date" -> Storage.DATE;
            case "datetime" -> Storage.LOCAL_TIME;
            case "timestamp" -> Storage.ZONED_TIME;
            default -> Storage.PARSED;
        };
    }

    @Override
    public boolean convertsInstants(Storage storage) {
        return storage == Storage.ZONED_TIME;
    }

    @Override
    public boolean isInUtc(Session session) throws SQLException {
        return session.query(
                        "SELECT UNIX_TIMESTAMP('2025-01-01') % 86400 = 0 AND UNIX_TIMESTAMP('2025-07-01') % 86400 = 0",
                        row -> row.getBoolean(1))
                .get(0);
    }

    /** After a failure, {@link #end} restores the settings. */
    @Override
    public <T> T verbatim(Session session, boolean inUtc, Transactions.Work<T> work) throws SQLException {
        session.update("SET @streamwright_strict = @@session.sql_mode, SESSION sql_mode ="
                + " CONCAT(REPLACE(@@session.sql_mode, 'EMPTY_STRING_IS_NULL', 'STRICT_TRANS_TABLES'), ',NO_AUTO_VALUE_ON_ZERO')"
                + (inUtc ? ", SESSION time_zone = '+00:00'" : ""));
        T result = work.run(session);
        // A session that has silently replaced ours lacks the variables. The check before the commit reports that.
        session.update("SET SESSION sql_mode = COALESCE(@streamwright_strict, @@session.sql_mode),"
                + " SESSION time_zone = COALESCE(@streamwright_zone, @@session.time_zone)");
        return result;
    }

    @Override
    public String asText(String column) {
        return column;
    }

    @Override
    public String readingLatest(String select) {
        return "(" + select + " FOR UPDATE)";
    }

    @Override
    public Optional<String> toTransactional(Session session, TableName table) throws SQLException {
        return session
                .query(
                        "SELECT 1 FROM information_schema.tables JOIN information_schema.engines USING (engine)"
                                + OF_TABLE + " AND transactions = 'NO'",
                        row -> tableOptions().strip(),
                        table.schema().orElse(null),
                        table.table())
                .stream()
                .findFirst();
    }

    /** An upsert inserts a duplicate if the key is not unique, and updates the row that any unique key finds. */
    @Override
    public void checkUniqueKey(Session session, TableName table, List<String> key, List<String> written)
            throws SQLException {
        SetMultimap<String, String> indexes = HashMultimap.create();
        session.query(
                "SELECT index_name, column_name FROM information_schema.statistics" + OF_TABLE + " AND non_unique = 0",
                row -> indexes.put(row.getString(1), row.getString(2)),
                table.schema().orElse(null),
                table.table());
        if (!Multimaps.asMap(indexes).containsValue(Set.copyOf(key))) {
            throw new SQLException("no unique key", "42P10");
        }
        indexes.asMap().forEach((index, columns) -> {
            if (written.containsAll(columns) && !columns.containsAll(key)) {
                throw new InvalidConfigurationTransactionException("table " + table + " has another unique key on "
                        + columns + ", by which an upsert could overwrite the row of a different key. Use a statement"
                        + " instead, or run: DROP INDEX " + quote(index) + " ON " + table.quoted(this) + ";");
            }
        });
    }

    @Override
    public List<String> describe(Session session, TableName table) throws SQLException {
        String schema = table.schema().orElse(null);
        return session.query(
                "SELECT CONCAT_WS(' ', (SELECT UNIX_TIMESTAMP(create_time) FROM information_schema.tables" + OF_TABLE
                        + "), column_name, column_type, collation_name) FROM information_schema.columns" + OF_TABLE
                        + " ORDER BY ordinal_position",
                row -> row.getString(1),
                schema,
                table.table(),
                schema,
                table.table());
    }

    @Override
    public String randomLong() {
        return "CAST(RAND() * 1e18 AS SIGNED)";
    }

    @Override
    public String grant(Session session, String privileges, String table) throws SQLException {
        String account =
                session.query("SELECT CURRENT_USER()", row -> row.getString(1)).get(0);
        int at = account.lastIndexOf('@');
        return "GRANT " + privileges + " ON " + table + " TO " + quote(account.substring(0, at)) + "@"
                + quote(account.substring(at + 1));
    }

    /**
     * At higher levels, looking for an absent key locks its gap, into which other partitions insert. A server that logs
     * statements for its replicas refuses writes at this level.
     */
    @Override
    public void relaxIsolation(Session session) throws SQLException {
        if (!session.query("SELECT @@log_bin AND @@binlog_format = 'STATEMENT'", row -> row.getBoolean(1))
                .get(0)) {
            session.update("SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
        }
    }

    /**
     * Also makes the server reject a value that it would otherwise truncate. The transaction starts first, so that a driver that
     * replays it repeats the settings, and so that it uses up a relaxed isolation level even if it opens no table.
     */
    @Override
    public void begin(Session session) throws SQLException {
        session.update("START TRANSACTION");
        session.update("SET @streamwright_wait = @@session.wait_timeout, @streamwright_mode = @@session.sql_mode,"
                + " @streamwright_zone = @@session.time_zone,"
                + " SESSION sql_mode = CONCAT_WS(',', NULLIF(@@session.sql_mode, ''), 'STRICT_TRANS_TABLES'),"
                + " SESSION wait_timeout = " + session.timeoutSeconds());
    }

    @Override
    public String hasBegun() {
        return "@streamwright_wait IS NOT NULL";
    }

    @Override
    public void end(Session session) throws SQLException {
        session.update("SET SESSION wait_timeout = @streamwright_wait, SESSION sql_mode = @streamwright_mode,"
                + " SESSION time_zone = @streamwright_zone");
    }
}
