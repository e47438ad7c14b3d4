package io.streamwright.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.streamwright.errors.ApplicationRecoverableTransactionException;
import io.streamwright.errors.ProducerRetriableTransactionException;
import io.streamwright.processor.api.Record;
import io.streamwright.sink.RecordRejectedBySinkException;
import io.streamwright.sink.SinkPosition;
import io.streamwright.sink.SinkWriter;
import io.streamwright.sink.TransactionalSink;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A writer whose pool, driver or database loses a transaction, replays it, or answers misleadingly. */
@Tag("process")
@Timeout(180)
final class UnreliableConnectionsTest {
    private static final TopicPartition PARTITION = new TopicPartition("topic", 0);
    private static final String INSERT = "INSERT INTO t VALUES ('k', ?, ?)";

    private final HikariDataSource pool = new HikariDataSource();
    private FaultyDatabase database;
    private FaultyDriver driver;

    @TempDir
    private Path directory;

    @AfterEach
    void close() throws Exception {
        pool.close();
        if (database != null) {
            database.close();
        }
    }

    @Test
    void sqliteWasFull_pooledConnectionStillWritesAtomically() throws Exception {
        var sink = insert(pooled(Product.SQLITE));
        var writer = sink.open(PARTITION);
        try (var _ = database.fill()) {
            assertThatThrownBy(() -> write(writer, IntStream.range(0, 100).toArray()))
                    .isInstanceOf(ProducerRetriableTransactionException.class);
        }

        assertThatThrownBy(() -> write(writer, 1, -2)).isInstanceOf(RecordRejectedBySinkException.class);

        assertThat(sink.open(PARTITION).position()).isEmpty();
        assertThat(rows()).isEmpty();
    }

    @Test
    void anotherUserOfThePoolLostItsSqliteTransaction_writesAreAtomic() throws Exception {
        pool.setAutoCommit(false);
        var writer = insert(pooled(Product.SQLITE)).open(PARTITION);
        try (Connection connection = pool.getConnection();
                Statement statement = connection.unwrap(Connection.class).createStatement()) {
            statement.execute("ROLLBACK"); // as after a full disk, the driver does not notice
        }

        assertThatThrownBy(() -> write(writer, 1, -2)).isInstanceOf(RecordRejectedBySinkException.class);

        assertThat(rows()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void rollbackFails_nextTransactionHasAnotherConnection_andCommitsNoRemains(Product product) throws Exception {
        var sink = insert(pooled(product));
        var writer = sink.open(PARTITION);
        Connection first = physicalConnection();
        var _ = driver.failAfter("executeBatch");
        var _ = driver.failInsteadOf("rollback");

        assertThatThrownBy(() -> write(writer, 1, 2)).isInstanceOf(ApplicationRecoverableTransactionException.class);

        assertThat(first.isClosed()).isTrue();
        assertThat(sink.open(PARTITION).position()).isEmpty();
        assertThat(rows()).isEmpty();
    }

    @Test
    void driverReplaysABatchOnAReplicaThatLags_nothingCommits() throws Exception {
        var sink = insert(replaying());
        var writer = sink.open(PARTITION);
        Runnable promotion = database.replica();
        write(writer, 1);
        var failover = database.proxy().failOverAt(FaultyDatabase.PAD, 1, promotion);

        assertThatThrownBy(() -> write(writer, 2, 3)).isInstanceOf(ApplicationRecoverableTransactionException.class);

        assertThat(failover).isCompleted();
        assertThat(sink.open(PARTITION).position()).isEmpty();
        assertThat(rows()).isEmpty();
    }

    /** The driver does not record what it replays. */
    @Test
    void driverReplaysOnlyTheEndOfATransaction_nothingCommits() throws Exception {
        var sink = insert(replaying());
        var writer = sink.open(PARTITION);
        var _ = database.proxy().cutAt(FaultyDatabase.PAD, 1);
        var second = database.proxy().cutAt("SELECT 1 FROM " + Positions.TABLE, 1);

        assertThatThrownBy(() -> write(writer, 1, 2)).isInstanceOf(ApplicationRecoverableTransactionException.class);

        assertThat(second).isCompleted();
        assertThat(sink.open(PARTITION).position()).isEmpty();
        assertThat(rows()).isEmpty();
    }

    @Test
    void driverReplaysATransaction_serverStillDoesNotTruncate() throws Exception {
        var writer = replaying()
                .<String, Integer>statement(INSERT, (row, key, value) -> {
                    row.setInt(1, value);
                    row.setString(2, FaultyDatabase.PAD.repeat(2));
                })
                .open(PARTITION);
        var cut = database.proxy().cutAt(FaultyDatabase.PAD, 1);

        assertThatThrownBy(() -> write(writer, 1)).isInstanceOf(RecordRejectedBySinkException.class);

        assertThat(cut).isCompleted();
        assertThat(rows()).isEmpty();
    }

    @Test
    void driverReconnectsAfterTheCommit_writeSucceeds() throws Exception {
        var writer = insert(replaying()).open(PARTITION);
        var cut = database.proxy().cutAt("SET SESSION wait_timeout", 1);

        write(writer, 1);

        assertThat(cut).isCompleted();
        assertThat(rows()).containsExactly("1");
    }

    @ParameterizedTest
    @EnumSource
    void databaseRefusesAllWrites_noRecordIsBlamed(Product product) throws Exception {
        var sink = insert(pooled(product));
        var writer = sink.open(PARTITION);

        try (var _ = database.refuseWrites()) {
            assertThatThrownBy(() -> write(writer, 1)).isInstanceOf(ProducerRetriableTransactionException.class);
            assertThatThrownBy(() -> sink.open(PARTITION)).isInstanceOf(ProducerRetriableTransactionException.class);
        }

        write(writer, 1);
        assertThat(rows()).containsExactly("1");
    }

    @Test
    void refusalBeginsAfterThePositionHasMoved_noRecordIsBlamed() throws Exception {
        var writer = pooled(Product.POSTGRES)
                .<String, Integer>statement(INSERT, (row, key, value) -> {
                    var _ = database.refuseWrites();
                    bind(row, key, value);
                })
                .open(PARTITION);

        assertThatThrownBy(() -> write(writer, 1)).isInstanceOf(ProducerRetriableTransactionException.class);
    }

    @Test
    void refusalEndsAtOnce_recordIsWritten() throws Exception {
        var isFirst = new AtomicBoolean(true);
        var writer = pooled(Product.SQLITE)
                .<String, Integer>statement(INSERT, (row, key, value) -> {
                    if (isFirst.getAndSet(false)) {
                        throw new SQLException("not accepting commands", "54000");
                    }
                    bind(row, key, value);
                })
                .open(PARTITION);

        write(writer, 1);

        assertThat(rows()).containsExactly("1");
    }

    private Database pooled(Product product) throws Exception {
        database = new FaultyDatabase(product, directory);
        return pooled(database.url());
    }

    private Database replaying() throws Exception {
        database = new FaultyDatabase(Product.MARIADB, directory);
        return pooled(database.reconnectingUrl(true));
    }

    private Database pooled(String url) {
        driver = new FaultyDriver(url);
        pool.setDataSource(driver.dataSource());
        pool.setMaximumPoolSize(1);
        return Database.of(pool);
    }

    private Connection physicalConnection() throws SQLException {
        try (Connection connection = pool.getConnection()) {
            return connection.unwrap(Connection.class);
        }
    }

    private static TransactionalSink<String, Integer> insert(Database database) {
        return database.statement(INSERT, UnreliableConnectionsTest::bind);
    }

    private static void bind(PreparedStatement row, String key, Integer value) throws SQLException {
        row.setInt(1, value);
        row.setString(2, FaultyDatabase.PAD);
    }

    private static void write(SinkWriter<String, Integer> writer, int... values) {
        writer.write(
                IntStream.of(values).mapToObj(n -> new Record<>("k", n, 0)).toList(),
                new SinkPosition(Math.abs(values[values.length - 1]), "lineage"));
    }

    private List<String> rows() {
        return database.sql().query("SELECT n FROM t");
    }
}
