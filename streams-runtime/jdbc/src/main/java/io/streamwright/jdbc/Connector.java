package io.streamwright.jdbc;

import io.streamwright.errors.InvalidConfigurationTransactionException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Where a database's connections come from. Thread-safe. */
sealed interface Connector {
    Connection connect() throws SQLException;

    /**
     * Checks the pool that has lent a connection to SQLite.
     *
     * @throws InvalidConfigurationTransactionException if no program could write reliably through it
     */
    void checkSqlitePool(Connection connection) throws SQLException;

    /** Removes a connection from its pool, after it was closed both physically and as borrowed. */
    void evict(Connection connection) throws SQLException;

    /** Has no pool. */
    record OfUrl(String url) implements Connector {
        @Override
        public Connection connect() throws SQLException {
            return DriverManager.getConnection(url);
        }

        @Override
        public void checkSqlitePool(Connection connection) {}

        @Override
        public void evict(Connection connection) {}
    }

    record OfDataSource(DataSource source) implements Connector {
        private static final Logger LOG = LoggerFactory.getLogger(Connector.class);
        private static final String HIKARI = "com.zaxxer.hikari.";

        @Override
        public Connection connect() throws SQLException {
            return source.getConnection();
        }

        /**
         * Without auto-commit, SQLite's driver keeps a transaction open on an idle connection, and any but a deferred one locks the
         * file. A pool that keeps several such connections takes the lock away from the one that is in use.
         */
        @Override
        public void checkSqlitePool(Connection connection) throws SQLException {
            try {
                Object pool = hikariPoolOf(connection);
                if (pool == null || connection.getAutoCommit() || (int) get(pool, "getMinimumIdle") <= 1) {
                    return;
                }
                Object driver = connection.unwrap(load("org.sqlite.SQLiteConnection", connection));
                String mode = get(get(driver, "getConnectionConfig"), "getTransactionMode")
                        .toString();
                if (!mode.equals("DEFERRED")) {
                    throw new InvalidConfigurationTransactionException("the pool's connections lock each other out of"
                            + " the SQLite file: with auto-commit off and transaction_mode=" + mode
                            + ", each needs the write lock even while it is idle. Turn the pool's auto-commit on, or"
                            + " remove transaction_mode");
                }
            } catch (ReflectiveOperationException e) {
                LOG.debug("cannot read the settings of the pool or of SQLite's driver", e);
            }
        }

        /**
         * HikariCP recognizes a closed connection by an SQLSTATE, which SQLite's errors lack, or by a test after half a second
         * without use. Retries could keep it in the pool, and JDBC has no method for this.
         */
        @Override
        public void evict(Connection connection) throws SQLException {
            try {
                Object pool = hikariPoolOf(connection);
                if (pool != null) {
                    pool.getClass()
                            .getMethod("evictConnection", Connection.class)
                            .invoke(pool, connection);
                }
            } catch (ReflectiveOperationException e) {
                throw new SQLException("cannot evict a connection from HikariCP", e);
            }
        }

        private @Nullable Object hikariPoolOf(Connection connection) throws SQLException, ClassNotFoundException {
            if (!connection.getClass().getName().startsWith(HIKARI)) {
                return null;
            }
            Class<?> pool = load(HIKARI + "HikariDataSource", connection);
            return source.isWrapperFor(pool) ? source.unwrap(pool) : null;
        }

        private static Class<?> load(String name, Connection connection) throws ClassNotFoundException {
            return Class.forName(name, false, connection.getClass().getClassLoader());
        }

        private static Object get(Object bean, String getter) throws ReflectiveOperationException {
            return bean.getClass().getMethod(getter).invoke(bean);
        }
    }
}
