package io.streamwright.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.streamwright.errors.InvalidConfigurationTransactionException;
import io.streamwright.processor.api.Record;
import io.streamwright.sink.SinkPosition;
import io.streamwright.sink.TransactionalSink;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Pools whose connections to SQLite take the write lock when a transaction begins. */
final class SqlitePoolTest {
    private final HikariDataSource pool = new HikariDataSource();
    private Sql sql;

    @BeforeEach
    void createTable(@TempDir Path directory) throws Exception {
        sql = Product.SQLITE.create(directory);
        sql.execute("CREATE TABLE t (n INTEGER)");
    }

    @AfterEach
    void closePool() {
        pool.close();
    }

    /** The reason for the refusal, without a sink. */
    @Test
    void plainJdbcWithoutAutoCommit_idleConnectionLocksOutAllOthers() throws SQLException {
        configure("IMMEDIATE&busy_timeout=0", false, 2);
        pool.setConnectionTimeout(250);

        try (Connection _ = pool.getConnection()) {
            assertThatThrownBy(pool::getConnection).isInstanceOf(SQLException.class);
        }

        assertThatThrownBy(() -> new Sql(sql.url() + "?busy_timeout=0").execute("INSERT INTO t VALUES (1)"))
                .hasMessageContaining("SQLITE_BUSY");
    }

    @ParameterizedTest
    @ValueSource(strings = {"IMMEDIATE", "EXCLUSIVE"})
    void severalConnectionsWithoutAutoCommit_areRefused(String mode) {
        configure(mode, false, 2);

        assertThatThrownBy(sink()::check)
                .isInstanceOf(InvalidConfigurationTransactionException.class)
                .hasMessageContaining("transaction_mode=" + mode);
    }

    @ParameterizedTest
    @CsvSource({"IMMEDIATE, true, 2", "DEFERRED, false, 2", "IMMEDIATE, false, 1"})
    void anyOtherPool_isWritten(String mode, boolean autoCommits, int size) {
        configure(mode, autoCommits, size);

        sink().open(new TopicPartition("topic", 0)).write(List.of(new Record<>("k", 7, 0)), new SinkPosition(1, ""));

        assertThat(sql.query("SELECT n FROM t")).containsExactly("7");
    }

    private void configure(String mode, boolean autoCommits, int size) {
        pool.setJdbcUrl(sql.url() + "?transaction_mode=" + mode);
        pool.setAutoCommit(autoCommits);
        pool.setMaximumPoolSize(size);
    }

    private TransactionalSink<String, Integer> sink() {
        return Database.of(pool).statement("INSERT INTO t VALUES (?)", (row, _, value) -> row.setInt(1, value));
    }
}
