package io.streamwright.jdbc;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import javax.sql.DataSource;

/** Where a database's connections come from. Thread-safe. */
sealed interface Connector {
    Connection connect() throws SQLException;

    /** Removes a connection from its pool, after it was closed both physically and as borrowed. */
    void evict(Connection connection) throws SQLException;

    record OfUrl(String url) implements Connector {
        @Override
        public Connection connect() throws SQLException {
            return DriverManager.getConnection(url);
        }

        @Override
        public void evict(Connection connection) {} // there is no pool
    }

    record OfDataSource(DataSource source) implements Connector {
        private static final String HIKARI = "com.zaxxer.hikari.";

        @Override
        public Connection connect() throws SQLException {
            return source.getConnection();
        }

        /**
         * HikariCP recognizes a closed connection by an SQLSTATE, which SQLite's errors lack, or by a test after half a second
         * without use. Retries could keep it in the pool, and JDBC has no method for this.
         */
        @Override
        public void evict(Connection connection) throws SQLException {
            Class<?> type = connection.getClass();
            if (!type.getName().startsWith(HIKARI)) {
                return;
            }
            try {
                Class<?> pool = Class.forName(HIKARI + "HikariDataSource", false, type.getClassLoader());
                if (source.isWrapperFor(pool)) {
                    pool.getMethod("evictConnection", Connection.class).invoke(source.unwrap(pool), connection);
                }
            } catch (ReflectiveOperationException e) {
                throw new SQLException("cannot evict a connection from HikariCP", e);
            }
        }
    }
}
