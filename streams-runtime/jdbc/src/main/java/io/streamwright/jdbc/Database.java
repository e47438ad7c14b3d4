package io.streamwright.jdbc;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import io.streamwright.sink.TransactionalSink;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Makes sinks that write to one SQL database exactly once.
 *
 * <pre>{@code
 * Database database = Database.of(dataSource);
 * totals.writeTo("totals", database.table("totals", column("item", String.class), columnsOf(Total.class)));
 * }</pre>
 *
 * <p>Each batch commits in an ordinary transaction, together with its position in the table {@code
 * streamwright_positions}. The sinks of one {@code Database} share its limit of connections. A connection is borrowed for
 * one transaction, so there is nothing to close. Immutable and thread-safe.
 */
public final class Database {
    private static final int DEFAULT_CONNECTIONS = 4;
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration MAX_TIMEOUT = Duration.ofDays(1);

    private final Connector connector;

    /** The data source or URL, by which sinks belong together; empty if they are independent. */
    private final Optional<Object> source;

    private final int connections;
    private final Duration timeout;
    private final Transactions transactions;
    private final Positions positions;

    private Database(Connector connector, Optional<Object> source, int connections, Duration timeout) {
        this.connector = connector;
        this.source = source;
        this.connections = connections;
        this.timeout = timeout;
        this.transactions = new Transactions(connector, connections, (int) timeout.toSeconds());
        this.positions = new Positions(transactions);
    }

    /** Returns the database behind a data source, which should be a connection pool. It does not connect yet. */
    public static Database of(DataSource source) {
        return new Database(
                new Connector.OfDataSource(requireNonNull(source, "source cannot be null")),
                Optional.of(source),
                DEFAULT_CONNECTIONS,
                DEFAULT_TIMEOUT);
    }

    /**
     * Returns the database at a JDBC URL, such as {@code jdbc:sqlite:shop.db}. Each batch opens a connection, so prefer a
     * pool for a server.
     *
     * @throws IllegalArgumentException if no driver on the class path accepts the URL, or its database lasts for only one
     *     connection
     */
    public static Database of(String url) {
        checkArgument(
                !requireNonNull(url, "url cannot be null").matches("jdbc:sqlite:(:memory:.*)?"),
                "an SQLite database in memory is lost with each connection; name a file, as in jdbc:sqlite:results.db");
        try {
            DriverManager.getDriver(url);
        } catch (SQLException e) {
            throw new IllegalArgumentException(
                    "no JDBC driver accepts the URL. It must begin with jdbc:postgresql://, jdbc:mariadb://, jdbc:mysql://"
                            + " or jdbc:sqlite:, and the driver must be a dependency, such as org.postgresql:postgresql or"
                            + " org.xerial:sqlite-jdbc",
                    e);
        }
        return new Database(new Connector.OfUrl(url), Optional.of(url), DEFAULT_CONNECTIONS, DEFAULT_TIMEOUT);
    }

    /** Returns a database whose sinks together use at most this many connections: by default 4, and with SQLite 1. */
    public Database withConnections(int limit) {
        checkArgument(limit >= 1, "a database needs at least 1 connection, but got %s", limit);
        return new Database(connector, source, limit, timeout);
    }

    /**
     * Returns a database that cancels a batch after this time, and tries a smaller one. It also bounds how long a paused
     * instance holds its locks.
     *
     * <p>On PostgreSQL, the successor of a paused instance also ends its session, if both use the same role. An SQLite
     * file stays locked while its writer is paused.
     *
     * @param limit whole seconds, from a second to a day; by default 30 seconds
     */
    public Database withTimeout(Duration limit) {
        checkArgument(
                limit.toSeconds() >= 1 && limit.compareTo(MAX_TIMEOUT) <= 0,
                "the timeout must be from a second to a day, but is %s",
                limit);
        return new Database(connector, source, connections, limit);
    }

    /**
     * Returns a database whose sinks each have their own topic and transactions. They keep no order among each other, and
     * are faster if their records alternate. By default, the sinks of one task that have the same data source or URL are
     * written together, in the order of their records.
     */
    public Database withIndependentSinks() {
        return new Database(connector, Optional.empty(), connections, timeout);
    }

    /**
     * Returns a sink that runs a statement once for each record, in batches. The statement need not be idempotent, but
     * must not commit, and its tables must be transactional.
     *
     * @param sql one statement, with a {@code ?} for each value
     */
    public <K extends @Nullable Object, V extends @Nullable Object> TransactionalSink<K, V> statement(
            String sql, StatementBinder<K, V> binder) {
        checkArgument(!requireNonNull(sql, "sql cannot be null").isBlank(), "sql cannot be blank");
        return sink(new UserStatement<>(sql, requireNonNull(binder, "binder cannot be null")));
    }

    /**
     * Returns a sink that keeps one row for each key: a record inserts or replaces it, and a null value deletes it.
     *
     * @param name the name of the table exactly as the database has it, without quotes or schema
     * @param key the columns of the table's primary or unique key
     * @param value the other columns; any that {@code key} has too is left out
     */
    public <K, V> MirroredTable<K, V> table(String name, Columns<K> key, Columns<V> value) {
        return new MirroredTable<>(
                this,
                new TableMirror<>(
                        new TableName(Optional.empty(), name),
                        requireNonNull(key, "key cannot be null"),
                        requireNonNull(value, "value cannot be null"),
                        false,
                        false));
    }

    <K extends @Nullable Object, V extends @Nullable Object> JdbcSink<K, V> sink(Target<K, V> target) {
        return new JdbcSink<>(
                transactions, positions, target, connections, source.map(shared -> new JdbcSystem(shared, positions)));
    }
}
