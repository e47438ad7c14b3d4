package io.streamwright.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection that is borrowed for one transaction.
 *
 * <p><b>Rule:</b> the connection goes back only if its transaction has ended and its settings are restored. Otherwise it is
 * destroyed, because its next user could commit the remains of the transaction, or commit each statement unawares. A failure to
 * give it back says nothing about the transaction, and is only logged.
 *
 * <p>Confined to one thread.
 */
final class Loan implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Loan.class);

    /** The time beyond the timeout in which the server must report the cancellation, before it counts as unreachable. */
    private static final int NETWORK_GRACE_SECONDS = 5;

    private final Connector connector;
    private final @Nullable Dialect known;
    private final Connection connection;

    /** Null until the transaction has begun. */
    private @Nullable Session session;

    private boolean autoCommit;
    private int networkTimeoutMs;
    private boolean hasEnded;
    private boolean isReusable = true;

    /**
     * Borrows a connection.
     *
     * @param known the dialect, if an earlier connection has told it
     */
    Loan(Connector connector, @Nullable Dialect known) throws ConnectFailure {
        this.connector = connector;
        this.known = known;
        try {
            this.connection = connector.connect();
        } catch (SQLException | RuntimeException e) {
            throw new ConnectFailure(e, known != null);
        }
    }

    /** Begins the transaction. A connection that is lost meanwhile leaves no unknown outcome, and counts as one that cannot be opened. */
    Session begin(int timeoutSeconds, boolean keepsIsolation) throws SQLException {
        try {
            session = setUp(timeoutSeconds, keepsIsolation);
            return session;
        } catch (SQLException e) {
            throw SqlErrors.kindOf(e) == SqlErrors.Kind.CONNECTION_LOST
                    ? new SQLException("cannot begin a transaction: " + e.getMessage(), "08001", e)
                    : e;
        }
    }

    private Session setUp(int timeoutSeconds, boolean keepsIsolation) throws SQLException {
        if (physical().isClosed()) { // a driver may report this with any SQLSTATE
            throw new SQLRecoverableException("the pool has lent a closed connection", "08003");
        }
        autoCommit = connection.getAutoCommit();
        networkTimeoutMs = connection.getNetworkTimeout();
        connection.setNetworkTimeout(
                Runnable::run, (int) TimeUnit.SECONDS.toMillis(timeoutSeconds + NETWORK_GRACE_SECONDS));
        Dialect dialect = known != null ? known : Dialect.of(connection.getMetaData());
        if (known == null && dialect instanceof SqliteDialect) {
            connector.checkSqlitePool(connection);
        }
        connection.setAutoCommit(false);
        var begun = new Session(connection, dialect, timeoutSeconds);
        if (!autoCommit) {
            dialect.settle(begun);
        }
        if (!keepsIsolation) {
            dialect.relaxIsolation(begun);
        }
        dialect.begin(begun);
        return begun;
    }

    /** Notes that the transaction was committed or rolled back. */
    void ended() {
        hasEnded = true;
    }

    /** Makes {@link #close} destroy the connection. */
    void forbidReuse() {
        isReusable = false;
    }

    @Override
    public void close() {
        boolean isReturned = false;
        try {
            if (session != null && isReusable) {
                giveBack(session);
                isReturned = true;
            }
        } catch (SQLException | RuntimeException e) {
            LOG.info("closes a database connection that cannot be rolled back or reset: {}", e.toString());
        } finally {
            if (!isReturned) {
                destroy();
            }
        }
    }

    private void giveBack(Session begun) throws SQLException {
        if (!hasEnded) {
            begun.dialect().rollBack(begun);
        }
        begun.dialect().end(begun);
        connection.setAutoCommit(autoCommit);
        connection.setNetworkTimeout(Runnable::run, networkTimeoutMs);
        connection.close();
    }

    /** An abort is not enough: SQLite's driver ignores it, and MariaDB's can reconnect after it and replay the transaction. */
    private void destroy() {
        attempt(() -> connection.abort(Runnable::run));
        attempt(() -> physical().close());
        attempt(connection::close);
        attempt(() -> connector.evict(connection));
    }

    private Connection physical() throws SQLException {
        return connection.isWrapperFor(Connection.class) ? connection.unwrap(Connection.class) : connection;
    }

    private static void attempt(Step step) {
        try {
            step.run();
        } catch (SQLException | RuntimeException e) {
            LOG.debug("a step of closing a broken connection has failed", e);
        }
    }

    private interface Step {
        void run() throws SQLException;
    }
}
