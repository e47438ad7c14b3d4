package io.streamwright.jdbc;

import io.streamwright.jdbc.TableColumn.Storage;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** The SQL of PostgreSQL. */
final class PostgresDialect implements Dialect {
    /** Resolves domains to their base types. A trigger may fill a column in, so none is required then. */
    private static final String COLUMNS = """
            WITH RECURSIVE base (relation, number, type, modifier) AS (
                SELECT attrelid, attnum, atttypid, atttypmod FROM pg_attribute
                WHERE attrelid = to_regclass(?) AND attnum > 0 AND NOT attisdropped
              UNION ALL
                SELECT relation, number, typbasetype, typtypmod FROM base JOIN pg_type ON oid = type AND typtype = 'd')
            SELECT attname, format_type(atttypid, atttypmod), typname,
              CASE WHEN typname IN ('int2', 'int4', 'int8') THEN 0
                WHEN typname = 'money' THEN scale(0::money::numeric)
                WHEN typname = 'name' THEN 63
                WHEN typname = 'char' THEN 1
                WHEN modifier < 0 THEN NULL
                WHEN typname = 'numeric' THEN substring(format_type(type, modifier) FROM ',(.*)[)]')::int
                WHEN typname IN ('varchar', 'bpchar') THEN modifier - 4
                ELSE modifier END,
              attnotnull AND NOT atthasdef AND attidentity = ''
                AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = relation AND NOT tgisinternal),
              typtype <> 'e' AND typname NOT IN ('text', 'varchar', 'bpchar', 'bytea', 'uuid', 'inet', 'date')
                OR EXISTS (SELECT FROM pg_index JOIN pg_collation c ON c.oid = ANY (indcollation) OR c.oid = attcollation
                  WHERE indrelid = relation AND indisunique AND NOT collisdeterministic AND attcollation <> 0)
            FROM base JOIN pg_type ON oid = type AND typtype <> 'd'
              JOIN pg_attribute ON attrelid = relation AND attnum = number
            ORDER BY number""";

    @Override
    public String typeName(ColumnType type, boolean isKey) {
        return switch (type) {
            case TEXT, UUID, BOOLEAN, INTEGER, BIGINT, DATE -> type.name();
            case DOUBLE -> "DOUBLE PRECISION";
            case DECIMAL -> "NUMERIC";
            case INSTANT -> "TIMESTAMPTZ";
            case DATE_TIME -> "TIMESTAMP";
            case BYTES -> "BYTEA";
        };
    }

    @Override
    public void bind(PreparedStatement statement, int index, ColumnType type, @Nullable Object value)
            throws SQLException {
        if (type == ColumnType.TEXT || type == ColumnType.UUID) {
            // Without a type, so that the column may also be an enum, a uuid or jsonb.
            statement.setObject(index, value == null ? null : value.toString(), Types.OTHER);
        } else if (value == null) {
            statement.setNull(index, type.jdbcType());
        } else {
            statement.setObject(index, value instanceof Instant time ? time.atOffset(ZoneOffset.UTC) : value);
        }
    }

    @Override
    public List<TableColumn> columns(Session session, TableName table) throws SQLException {
        return session.query(COLUMNS, TableColumn.reader(PostgresDialect::storageOf), table.quoted(this));
    }

    private static Storage storageOf(String type) {
        return switch (type) {
            case "text", "varchar", "citext", "name", "char" -> Storage.TEXT;
            case "bpchar" -> Storage.PADDED_TEXT;
            case "bytea" -> Storage.BYTES;
            case "bool" -> Storage.BOOLEAN;
            case "int2", "int4", "int8", "numeric", "money" -> Storage.DECIMAL;
            case "float4" -> Storage.FLOAT;
            case "float8" -> Storage.DOUBLE;
            case "date" -> Storage.DATE;
            case "timestamp" -> Storage.LOCAL_TIME;
            case "timestamptz" -> Storage.ZONED_TIME;
            default -> Storage.PARSED;
        };
    }

    @Override
    public boolean convertsInstants(Storage storage) {
        return storage == Storage.LOCAL_TIME;
    }

    @Override
    public boolean isInUtc(Session session) throws SQLException {
        return session.query(
                        "SELECT timestamptz '2025-01-01' = '2025-01-01Z' AND timestamptz '2025-07-01' = '2025-07-01Z'",
                        row -> row.getBoolean(1))
                .get(0);
    }

    /** An unlogged table is emptied by a crash, and is not replicated. */
    @Override
    public Optional<String> toTransactional(Session session, TableName table) throws SQLException {
        return session
                .query(
                        "SELECT 1 FROM pg_class WHERE oid = to_regclass(?) AND relpersistence = 'u'",
                        row -> "SET LOGGED",
                        table.quoted(this))
                .stream()
                .findFirst();
    }

    /** Serializable transactions would conflict on the pages of the small table of positions. */
    @Override
    public void relaxIsolation(Session session) throws SQLException {
        session.update("SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
    }

    @Override
    public List<String> describe(Session session, TableName table) throws SQLException {
        return session.query(
                "SELECT concat_ws(' ', attrelid, attname, atttypid, atttypmod, attcollation) FROM pg_attribute"
                        + " WHERE attrelid = to_regclass(?) AND attnum > 0 ORDER BY attnum",
                row -> row.getString(1),
                table.quoted(this));
    }

    @Override
    public String randomLong() {
        return "CAST(random() * 1e18 AS BIGINT)";
    }

    @Override
    public String grant(Session session, String privileges, String table) throws SQLException {
        return "GRANT " + privileges + " ON " + table + " TO "
                + quote(session.query("SELECT current_user", row -> row.getString(1)));
    }

    @Override
    public void begin(Session session) throws SQLException {
        session.query(
                "SELECT set_config('idle_in_transaction_session_timeout', ?, true)",
                row -> 1,
                session.timeoutSeconds() + "s");
    }

    /** A row that two transactions lock needs a MultiXact id, of which a server can run out. A subtransaction counts as a second one. */
    @Override
    public void completeTrial(Session session, TopicPartition partition) throws SQLException {
        session.update("SET CONSTRAINTS ALL IMMEDIATE");
        String position = "SELECT 1 FROM " + Positions.TABLE + " WHERE " + Positions.OF_PARTITION;
        session.query(position + " FOR KEY SHARE", _ -> 1, partition.topic(), partition.partition());
        session.update("SAVEPOINT streamwright");
        session.query(position + " FOR UPDATE", _ -> 1, partition.topic(), partition.partition());
    }

    /**
     * A client that stops in the middle of a batch counts as active, so no timeout of the server ends it. The version of the
     * row names the transaction that has locked it. A role may end its own sessions.
     */
    @Override
    public void endStalledWriter(Session session, TopicPartition partition) throws SQLException {
        session.query(
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = current_user"
                        + " AND xact_start < now() - interval '1 second' AND backend_xid = (SELECT xmax FROM "
                        + Positions.TABLE + " WHERE " + Positions.OF_PARTITION + ")",
                row -> 1,
                partition.topic(),
                partition.partition());
    }
}
