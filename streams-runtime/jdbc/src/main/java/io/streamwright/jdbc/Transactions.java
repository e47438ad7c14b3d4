package io.streamwright.jdbc;

import java.sql.SQLException;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** Runs transactions on a bounded number of borrowed connections. Thread-safe. */
final class Transactions {
    private final Connector connector;
    private final int connections;
    private final int timeoutSeconds;
    private final Semaphore permits;

    // Volatile: any thread may learn it from its first connection.
    private volatile @Nullable Dialect dialect;

    Transactions(Connector connector, int connections, int timeoutSeconds) {
        this.connector = connector;
        this.connections = connections;
        this.timeoutSeconds = timeoutSeconds;
        this.permits = new Semaphore(connections, true);
    }

    int timeoutSeconds() {
        return timeoutSeconds;
    }

    Dialect dialect() throws SQLException {
        Dialect known = dialect;
        return known != null ? known : rollBack(Session::dialect);
    }

    /** Runs work and commits it. After an exception of the commit itself, the outcome may be unknown. */
    <T> T commit(Work<T> work) throws SQLException {
        return run(false, session -> {
            T result = work.run(session);
            session.connection().commit();
            return result;
        });
    }

    /** Runs work that must leave no change. */
    <T> T rollBack(Work<T> work) throws SQLException {
        return run(false, session -> {
            T result = work.run(session);
            session.connection().rollback();
            return result;
        });
    }

    /** Runs work that commits or rolls back by itself. Only a user's statement needs to keep the connection's isolation level. */
    <T> T run(boolean keepsIsolation, Work<T> work) throws SQLException {
        Dialect known = dialect;
        int needed = known != null && known.hasOneWriter() ? connections : 1;
        permits.acquireUninterruptibly(needed);
        try (Loan loan = new Loan(connector, known)) {
            Session session = loan.begin(timeoutSeconds, keepsIsolation);
            dialect = session.dialect();
            try {
                T result = work.run(session);
                loan.ended();
                return result;
            } catch (SQLException e) {
                // A pool would keep its connections to a former primary, and those that a driver has reconnected badly.
                SqlErrors.Kind kind = SqlErrors.kindOf(e);
                if (kind == SqlErrors.Kind.READ_ONLY || kind == SqlErrors.Kind.CONNECTION_LOST) {
                    loan.forbidReuse();
                }
                throw e;
            }
        } finally {
            permits.release(needed);
        }
    }

    interface Work<T> {
        T run(Session session) throws SQLException;
    }
}
