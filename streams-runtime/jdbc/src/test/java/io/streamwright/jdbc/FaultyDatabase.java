package io.streamwright.jdbc;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.harness.database.LocalDatabase;
import io.streamwright.harness.database.LossyProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * A database that fails on demand. Its table {@code t} has no key, so that duplicates show, and {@code m} is for a mirror. Both reject
 * a negative {@code n}; on a server, a trigger of {@code t} rejects an even one first. A server is reached through a proxy.
 *
 * <p>SQLite really fills up. On the servers a trigger raises their error for a full disk. A replica that lags is the same database, set
 * back to an earlier state.
 */
final class FaultyDatabase implements AutoCloseable {
    /** The rows that tests write have this text in the column {@code pad}, by which the proxy finds them. */
    static final String PAD = "padding ".repeat(20);

    private static final List<String> TABLES = List.of(Positions.TABLE, "t", "m");
    private static final int SQLITE_PAGES = 500;

    private final Product product;
    private final Sql sql;
    private final @Nullable LossyProxy proxy;
    private final String url;

    FaultyDatabase(Product product, Path directory) throws Exception {
        this.product = product;
        Sql created = product.create(directory);
        if (product == Product.SQLITE) {
            sql = new Sql(created.url() + "?synchronous=off&busy_timeout=60000");
            proxy = null;
            url = created.url() + "?synchronous=off&max_page_count=" + SQLITE_PAGES;
        } else {
            sql = created;
            proxy = new LossyProxy(server().port());
            url = (product == Product.MARIADB ? withoutSuperPrivilege() : sql)
                    .url()
                    .replace(":" + server().port() + "/", ":" + proxy.port() + "/");
        }
        sql.execute(
                "CREATE TABLE t (k VARCHAR(9), n INTEGER CHECK (n >= 0), pad VARCHAR(200))",
                "CREATE TABLE m (k VARCHAR(9) PRIMARY KEY, n INTEGER CHECK (n >= 0))",
                "CREATE TABLE trouble (kind VARCHAR(9))");
        // Creates the table of positions, which gets a trigger.
        Database.of(sql.url()).statement("SELECT 1", (_, _, _) -> {}).open(new TopicPartition("unused", 0));
        if (product != Product.SQLITE) {
            sql.execute(triggers().toArray(String[]::new));
        }
    }

    /** An administrator could write to a read-only server. */
    private Sql withoutSuperPrivilege() {
        String name = sql.query("SELECT DATABASE()").getFirst();
        String password = UUID.randomUUID().toString();
        sql.execute("GRANT ALL ON " + name + ".* TO " + name + "@'127.0.0.1' IDENTIFIED BY '" + password + "'");
        return sql.as(name, password);
    }

    /** The refusals have codes that a bad record can cause too. PostgreSQL's is that of its guard against wraparound. */
    private List<String> triggers() {
        String refuses = "EXISTS (SELECT 1 FROM trouble WHERE kind = 'refuses')";
        String isFull = "EXISTS (SELECT 1 FROM trouble WHERE kind = 'full')";
        String refusesRows = "EXISTS (SELECT 1 FROM trouble WHERE kind = 'rows') OR new.n < 0 AND new.n % 2 = 0";
        List<String> statements = new ArrayList<>();
        if (product == Product.POSTGRES) {
            statements.add("CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF " + refuses
                    + " THEN RAISE program_limit_exceeded; ELSIF TG_TABLE_NAME = 't' AND " + isFull
                    + " THEN RAISE disk_full; END IF; RETURN new; END $$");
        }
        String body = switch (product) {
            case POSTGRES -> "EXECUTE FUNCTION f()";
            case MARIADB ->
                "IF " + refuses + " THEN SIGNAL SQLSTATE '45000'; ELSEIF " + isFull
                        + " THEN SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = 1114; END IF";
            case SQLITE -> "BEGIN SELECT RAISE(ROLLBACK, 'refused'); END";
        };
        switch (product) {
            case POSTGRES -> {
                statements.add("CREATE FUNCTION g() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF " + refusesRows
                        + " THEN RAISE 'refused'; END IF; RETURN new; END $$");
                statements.add("CREATE TRIGGER of_rows_only BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION g()");
            }
            case MARIADB ->
                statements.add("CREATE TRIGGER of_rows_only BEFORE INSERT ON t FOR EACH ROW IF " + refusesRows
                        + " THEN SIGNAL SQLSTATE '45000'; END IF");
            case SQLITE -> {} // it has a trigger only during a refusal
        }
        statements.add("CREATE TRIGGER of_rows BEFORE INSERT ON t FOR EACH ROW " + body);
        statements.add("CREATE TRIGGER of_positions BEFORE UPDATE ON " + Positions.TABLE + " FOR EACH ROW " + body);
        return statements;
    }

    /** Returns the connection of the test itself, which no proxy or limit affects. */
    Sql sql() {
        return sql;
    }

    /** Returns the URL for the sink. */
    String url() {
        return url;
    }

    /** Returns the URL with which MariaDB's driver silently reconnects, and optionally replays the open transaction. */
    String reconnectingUrl(boolean replays) {
        return url.replace("mariadb://", "mariadb:sequential://") + "&jdbcCompliantTruncation=false&transactionReplay="
                + replays;
    }

    LossyProxy proxy() {
        return requireNonNull(proxy);
    }

    /** Leaves no room until the result is closed. */
    AutoCloseable fill() {
        if (product != Product.SQLITE) {
            return trouble("full");
        }
        sql.execute("CREATE TABLE ballast AS SELECT zeroblob(" + SQLITE_PAGES * 4_096 + ")");
        return () -> sql.execute("DROP TABLE ballast");
    }

    /** Refuses all writes until the result is closed. */
    AutoCloseable refuseWrites() {
        if (product != Product.SQLITE) {
            return trouble("refuses");
        }
        // Only for now: with a trigger, a full disk would undo just the statement, and not the transaction.
        sql.execute(triggers().reversed().toArray(String[]::new));
        return () -> sql.execute("DROP TRIGGER of_rows", "DROP TRIGGER of_positions");
    }

    /** Refuses the rows of {@code t}, but no position, until the result is closed. */
    AutoCloseable refuseRows() {
        if (product != Product.SQLITE) {
            return trouble("rows");
        }
        sql.execute("CREATE TRIGGER of_rows_only BEFORE INSERT ON t BEGIN SELECT RAISE(ABORT, 'refused'); END");
        return () -> sql.execute("DROP TRIGGER of_rows_only");
    }

    private AutoCloseable trouble(String kind) {
        sql.execute("INSERT INTO trouble VALUES ('" + kind + "')");
        return () -> sql.execute("DELETE FROM trouble WHERE kind = '" + kind + "'");
    }

    /** Makes a server read-only, or locks an SQLite file, until the result is closed. */
    AutoCloseable forbidWrites() throws SQLException, IOException {
        return switch (product) {
            case SQLITE -> {
                Connection holder = DriverManager.getConnection(sql.url() + "&transaction_mode=exclusive");
                holder.setAutoCommit(false);
                yield holder;
            }
            case MARIADB -> {
                sql.execute("SET GLOBAL read_only = 1");
                yield () -> sql.execute("SET GLOBAL read_only = 0");
            }
            case POSTGRES -> {
                String alter = "ALTER DATABASE "
                        + sql.query("SELECT current_database()").getFirst();
                sql.execute(alter + " SET default_transaction_read_only = on");
                proxy().cutAll(); // the setting is for new sessions
                yield () -> sql.execute("SET default_transaction_read_only = off", alter + " RESET ALL");
            }
        };
    }

    /** Kills the server and starts it again. MariaDB loses up to a second of commits. */
    void crash(Runnable meanwhile) throws IOException, InterruptedException {
        if (product == Product.MARIADB) {
            // Or a trouble that has ended could return. The flush does nothing at the server's own setting.
            String flushes = "SET GLOBAL innodb_flush_log_at_trx_commit = ";
            sql.execute(flushes + 1, "FLUSH ENGINE LOGS", flushes + 0);
        }
        meanwhile.run();
        server().kill();
        server().restart();
        assertThat(sql.query("SELECT kind FROM trouble"))
                .as("troubles that have returned")
                .isEmpty();
    }

    private LocalDatabase server() throws IOException, InterruptedException {
        return product == Product.POSTGRES ? Product.postgres() : Product.mariaDb();
    }

    /** Copies the present state, and returns the promotion of a replica that has nothing later. */
    Runnable replica() throws SQLException {
        Map<String, List<List<Object>>> tables = new LinkedHashMap<>();
        try (Connection connection = DriverManager.getConnection(sql.url());
                Statement statement = connection.createStatement()) {
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            connection.setAutoCommit(false);
            for (String table : TABLES) {
                tables.put(table, rowsOf(statement.executeQuery("SELECT * FROM " + table)));
            }
        }
        return () -> restore(tables);
    }

    private static List<List<Object>> rowsOf(ResultSet result) throws SQLException {
        List<List<Object>> rows = new ArrayList<>();
        while (result.next()) {
            List<Object> row = new ArrayList<>();
            for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
                row.add(result.getObject(column));
            }
            rows.add(row);
        }
        return rows;
    }

    /** Locks the tables first, which waits for the sessions that were cut off. */
    private void restore(Map<String, List<List<Object>>> tables) {
        try (Connection connection = DriverManager.getConnection(sql.url());
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute(
                    switch (product) {
                        case POSTGRES -> "LOCK TABLE " + Positions.TABLE + " IN EXCLUSIVE MODE";
                        case MARIADB -> "LOCK TABLES " + String.join(" WRITE, ", TABLES) + " WRITE";
                        case SQLITE -> "DELETE FROM " + Positions.TABLE;
                    });
            for (String table : TABLES) {
                statement.execute("DELETE FROM " + table);
                insert(connection, table, tables.get(table));
            }
            connection.commit();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void insert(Connection connection, String table, List<List<Object>> rows) throws SQLException {
        if (rows.isEmpty()) {
            return;
        }
        String values = String.join(", ", Collections.nCopies(rows.getFirst().size(), "?"));
        try (PreparedStatement insert =
                connection.prepareStatement("INSERT INTO " + table + " VALUES (" + values + ")")) {
            for (List<Object> row : rows) {
                for (int index = 0; index < row.size(); index++) {
                    insert.setObject(index + 1, row.get(index));
                }
                insert.addBatch();
            }
            insert.executeBatch();
        }
    }

    @Override
    public void close() throws IOException {
        if (proxy != null) {
            proxy.close();
        }
    }
}
