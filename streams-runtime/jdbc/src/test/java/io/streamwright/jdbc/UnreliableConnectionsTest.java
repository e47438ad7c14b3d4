package io.streamwright.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.streamwright.errors.ApplicationRecoverableTransactionException;
import io.streamwright.errors.InvalidConfigurationTransactionException;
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
import org.junit.jupiter.params.provider.CsvSource;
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

    @ParameterizedTest
    @EnumSource
    void driverReportsAnUnknownErrorAndRollsBack_nextTransactionHasAnotherConnection(Product product) throws Exception {
        var sink = insert(pooled(product));
        var writer = sink.open(PARTITION);
        Connection first = physicalConnection();
        var _ = driver.failAfter("executeBatch");

        assertThatThrownBy(() -> write(writer, 1, 2)).isInstanceOf(ApplicationRecoverableTransactionException.class);

        assertThat(first.isClosed()).isTrue();
        write(sink.open(PARTITION), 1, 2);
        assertThat(rows()).containsExactlyInAnyOrder("1", "2");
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

    @Test
    void driverRepeatsThePreparedCheckOnAReplicaThatLags_nothingCommits() throws Exception {
        database = new FaultyDatabase(Product.MARIADB, directory);
        var writer = insert(Database.of(database.reconnectingUrl(true) + "&useServerPrepStmts=true"))
                .open(PARTITION);
        Runnable promotion = database.replica();
        write(writer, 1);
        var failover = database.proxy().failOverAt("AND @streamwright_wait IS NOT NULL", 1, promotion);

        assertThatThrownBy(() -> write(writer, 2, 3)).isInstanceOf(ApplicationRecoverableTransactionException.class);

        assertThat(failover).isCompleted();
        assertThat(rows()).isEmpty();
    }

    /** The driver does not record what it replays. */
    @Test
    void driverReplaysOnlyTheEndOfATransaction_nothingCommits() throws Exception {
        var sink = insert(replaying());
        var writer = sink.open(PARTITION);
        var _ = database.proxy().cutAt(FaultyDatabase.PAD, 1);
        var second = database.proxy().cutAt("SELECT epoch FROM " + Positions.TABLE, 1);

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

    @ParameterizedTest
    @CsvSource({
        "POSTGRES, RAISE data_corrupted",
        "POSTGRES, RAISE undefined_file",
        "POSTGRES, RAISE object_not_in_prerequisite_state",
        "MARIADB, SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = 1036",
        "MARIADB, SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = 1194"
    })
    void tableIsReadOnlyOrDamaged_writeIsRetriable_evenIfOtherRowsPass(Product product, String error) throws Exception {
        var writer = insert(pooled(product)).open(PARTITION);
        create(product, "TRIGGER h AFTER INSERT ON t", "IF new.n = 2 THEN " + error + "; END IF");
        write(writer, 1);

        assertThatThrownBy(() -> write(writer, 2)).isInstanceOf(ProducerRetriableTransactionException.class);
    }

    @Test
    void tableRefusesAllRowsAtTheCommit_noRecordIsBlamed() throws Exception {
        var writer = insert(pooled(Product.POSTGRES)).open(PARTITION);
        write(writer, 1);
        create(Product.POSTGRES, "CONSTRAINT TRIGGER h AFTER INSERT ON t INITIALLY DEFERRED", "RAISE 'quota'");

        assertThatThrownBy(() -> write(writer, 2)).isInstanceOf(ProducerRetriableTransactionException.class);
    }

    @Test
    void statementNoLongerFitsTheColumns_noRecordIsBlamed() throws Exception {
        var sink = insert(pooled(Product.MARIADB));
        var writer = sink.open(PARTITION);

        database.sql().execute("ALTER TABLE t ADD COLUMN note INTEGER");

        assertThatThrownBy(() -> write(writer, 1)).isInstanceOf(InvalidConfigurationTransactionException.class);
        assertThatThrownBy(insert(Database.of(pool))::check)
                .isInstanceOf(InvalidConfigurationTransactionException.class);
    }

    /** So it is behind a proxy that accepts connections while its server is down. */
    @ParameterizedTest
    @CsvSource({"POSTGRES, SET TRANSACTION", "MARIADB, START TRANSACTION"})
    void connectionIsLostBeforeTheTransactionBegins_isRetriable(Product product, String request) throws Exception {
        database = new FaultyDatabase(product, directory);
        var sink = insert(Database.of(database.url()));
        var cut = database.proxy().cutAt(request, 1);

        assertThatThrownBy(() -> sink.open(PARTITION)).isInstanceOf(ProducerRetriableTransactionException.class);

        assertThat(cut).isCompleted();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"POSTGRES | SELECT 1", "POSTGRES | SET search_path = other", "MARIADB | SELECT * FROM t"})
    void poolLeavesItsOwnTransactionOpen_writesSucceedWithItsSettings(Product product, String first) throws Exception {
        pool.setAutoCommit(false);
        pool.setTransactionIsolation("TRANSACTION_REPEATABLE_READ");
        pool.setConnectionInitSql(first);
        var sink = insert(pooled(product));
        String table = first.contains("other") ? "other.t" : "t";
        if (first.contains("other")) {
            database.sql().execute("CREATE SCHEMA other", "CREATE TABLE other.t (LIKE t)");
        }

        write(sink.open(PARTITION), 1);

        assertThat(database.sql().query("SELECT n FROM " + table)).containsExactly("1");
    }

    /** Several pools report that they are exhausted by an error without a state, a code or a type of its own. */
    @Test
    void sourceThatHasWorkedLendsNoConnection_isRetriable() throws Exception {
        database = new FaultyDatabase(Product.SQLITE, directory);
        driver = new FaultyDriver(database.url());
        var writer = insert(Database.of(driver.dataSource())).open(PARTITION);
        var _ = driver.failInsteadOf("getConnection");

        assertThatThrownBy(() -> write(writer, 1)).isInstanceOf(ProducerRetriableTransactionException.class);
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

    private void create(Product product, String trigger, String body) {
        String action = body;
        if (product == Product.POSTGRES) {
            database.sql()
                    .execute("CREATE FUNCTION h() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN " + body
                            + "; RETURN new; END $$");
            action = "EXECUTE FUNCTION h()";
        }
        database.sql().execute("CREATE " + trigger + " FOR EACH ROW " + action);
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
