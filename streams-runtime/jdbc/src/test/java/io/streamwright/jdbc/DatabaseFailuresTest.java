package io.streamwright.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import com.zaxxer.hikari.HikariDataSource;
import io.streamwright.StreamsBuilder;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.LogAndContinueProductionExceptionHandler;
import io.streamwright.harness.database.LossyProxy;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.KStream;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.sink.TransactionalSink;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An application whose database fails. It inserts each record into a table without a key, so duplicates show. */
@Tag("process")
@Timeout(180)
final class DatabaseFailuresTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String TABLE = "CREATE TABLE t (k VARCHAR(9), v VARCHAR(9) CHECK (length(v) <= 9))";

    private final String address = "memory:" + UUID.randomUUID();
    private final LogClient log = Logs.open(address, Map.of());
    private int written;

    @TempDir
    private Path directory;

    @BeforeEach
    void createTopics() {
        List.of("in", "out", "dead").forEach(topic -> log.topics().create(new TopicSpec(topic, 4, Map.of())));
    }

    @AfterEach
    void closeLog() {
        log.close();
    }

    @ParameterizedTest
    @CsvSource({"SQLITE, 0", "SQLITE, 7000", "POSTGRES, 7000", "MARIADB, 7000"})
    void oneValueOf10000IsTooLong_isTheOnlyDeadLetter(Product product, int position) throws Exception {
        Sql sql = product.create(directory);
        sql.execute(TABLE);
        write(position);
        write(List.of("far too long a value"));
        write(9_999 - position);

        try (var pool = new HikariDataSource()) {
            pool.setJdbcUrl(sql.url());
            try (StreamsApp app = start(insert(Database.of(pool)))) {
                assertThat(app.awaitCaughtUp(LONG)).isTrue();
            }
        }

        assertThat(read("dead")).containsExactly("far too long a value");
        assertThat(sql.query("SELECT count(*), count(DISTINCT v) FROM t")).containsExactly("9999|9999");
    }

    @ParameterizedTest
    @EnumSource
    void tableRefusesAllRows_alsoAfterARestart_noRecordIsSkipped(Product product) throws Exception {
        Sql sql = product.create(directory);
        sql.execute(TABLE);
        try (StreamsApp app = start(insert(Database.of(sql.url())))) {
            write(8);
            assertEachRecordOnce(app, sql);
            refuse(product, sql, "1 = 1");
            write(8);
            awaitRefusal(app);
        }

        try (StreamsApp app = start(insert(Database.of(sql.url())))) {
            awaitRefusal(app);
            sql.execute(product == Product.SQLITE ? "PRAGMA busy_timeout = 60000" : "SELECT 1", dropTrigger(product));

            assertEachRecordOnce(app, sql);
        }
    }

    /** The table has accepted no record yet, and the first ones are bad. */
    @ParameterizedTest
    @EnumSource
    void triggerRefusesSomeRows_thoseAreTheOnlyDeadLetters(Product product) throws Exception {
        Sql sql = product.create(directory);
        sql.execute(TABLE);
        refuse(product, sql, "new.v = 'bad'");
        write(Collections.nCopies(12, "bad"));
        write(1);

        try (StreamsApp app = start(insert(Database.of(sql.url())))) {
            assertThat(app.awaitCaughtUp(LONG)).isTrue();
            write(List.of("bad"));
            assertThat(app.awaitCaughtUp(LONG)).isTrue();
        }

        assertThat(read("dead")).hasSize(13).containsOnly("bad");
        assertThat(sql.query("SELECT v FROM t")).containsExactly("12");
    }

    @Test
    void binderCannotReachAService_noRecordIsSkipped() throws Exception {
        Sql sql = Product.SQLITE.create(directory);
        sql.execute(TABLE);
        var isDown = new AtomicBoolean(true);
        write(8);
        try (StreamsApp app =
                start(Database.of(sql.url()).statement("INSERT INTO t (v) VALUES (?)", (row, _, value) -> {
                    if (isDown.get()) {
                        throw new UncheckedIOException(new ConnectException("refused"));
                    }
                    row.setString(1, value);
                }))) {
            awaitRefusal(app);

            isDown.set(false);

            assertEachRecordOnce(app, sql);
        }
    }

    @Test
    void serverIsKilled_otherTasksGoOn_andItContinuesUnaided() throws Exception {
        Sql sql = Product.POSTGRES.create(directory);
        sql.execute(TABLE);
        try (StreamsApp app = start(insert(Database.of(sql.url())))) {
            write(100);
            assertThat(app.awaitCaughtUp(LONG)).isTrue();

            Product.postgres().kill();
            try {
                write(100);
                awaitError(app, ErrorCategory.PRODUCER_RETRIABLE, "cannot connect", 12);
                assertOthersGoOn(app);
                assertThat(app.status().toString()).contains("cannot connect").doesNotContain("password=");
            } finally {
                Product.postgres().restart();
            }

            assertEachRecordOnce(app, sql);
        }
    }

    @Test
    void postgresEndsASessionAndRestarts_blockingCallsAreRetried() throws Exception {
        Sql sql = Product.POSTGRES.create(directory);
        var isFirst = new AtomicBoolean(true);
        Set<String> states = ConcurrentHashMap.newKeySet();
        var builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .mapValuesBlocking(
                        (key, value) -> {
                            try {
                                return sql.query(
                                                isFirst.getAndSet(false)
                                                        ? "SELECT pg_terminate_backend(pg_backend_pid())"
                                                        : "SELECT rate FROM rates")
                                        .get(0);
                            } catch (IllegalStateException e) {
                                states.add(((SQLException) e.getCause()).getSQLState());
                                throw e;
                            }
                        },
                        Async.as("rates"))
                .to("out");
        sql.execute("CREATE TABLE rates AS SELECT 7 AS rate");
        try (StreamsApp app = start(builder)) {
            write(1);
            assertThat(app.awaitCaughtUp(LONG)).isTrue();
            Product.postgres().kill();
            try {
                write(1);
                await().atMost(LONG).until(() -> states.size() > 1);
            } finally {
                Product.postgres().restart();
            }
            assertThat(app.awaitCaughtUp(LONG)).isTrue();
        }

        assertThat(states).contains("57P01", "08001");
        assertThat(read("out")).containsExactly("7", "7");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sqliteIsFull_otherTasksGoOn_andItContinuesUnaided(boolean isPooled) throws Exception {
        Sql sql = Product.SQLITE.create(directory);
        sql.execute(TABLE, "CREATE TABLE ballast AS SELECT zeroblob(400000)");
        write(3_000);
        var pool = new HikariDataSource();
        pool.setJdbcUrl(sql.url() + "?max_page_count=105");
        try (pool;
                StreamsApp app = start(insert(isPooled ? Database.of(pool) : Database.of(pool.getJdbcUrl())))) {
            awaitError(app, ErrorCategory.PRODUCER_RETRIABLE, "SQLITE_FULL", 12);
            assertOthersGoOn(app);

            sql.execute("PRAGMA busy_timeout = 60000", "DROP TABLE ballast");

            assertEachRecordOnce(app, sql);
        }
    }

    /** SQLite waits in native code, where a virtual thread keeps its carrier. */
    @Test
    void sinkAndCallsWaitForALockedSqliteFile_otherBlockingCallsGoOn() throws Exception {
        Sql sql = new Sql(Product.SQLITE.create(directory).url() + "?busy_timeout=170000");
        sql.execute(TABLE);
        log.topics().create(new TopicSpec("other", 1, Map.of()));
        var waiting = new CountDownLatch(Math.min(50, Runtime.getRuntime().availableProcessors()));
        var builder = new StreamsBuilder();
        KStream<String, String> input = builder.stream("in");
        input.writeTo("db", insert(Database.of(sql.url())));
        input.mapValuesBlocking(
                (key, value) -> {
                    waiting.countDown();
                    return sql.query("SELECT count(*) FROM t").getFirst();
                },
                Async.as("locked"));
        builder.<String, String>stream("other")
                .mapValuesBlocking((key, value) -> value, Async.as("unrelated"))
                .to("out");

        try (StreamsApp app = start(builder)) {
            assertThat(app.awaitCaughtUp(LONG)).isTrue();
            try (Connection lock = DriverManager.getConnection(sql.url() + "&transaction_mode=exclusive");
                    var other =
                            TopicWriter.open(log, "other", new StringSerializer(), new StringSerializer(), "other")) {
                lock.setAutoCommit(false);
                write(50);
                await().atMost(LONG).until(() -> waiting.getCount() == 0);

                other.write("key", "passes", 0);
                other.commit();

                await().atMost(LONG).until(() -> read("out").equals(List.of("passes")));
            }
            assertEachRecordOnce(app, sql);
        }
    }

    @ParameterizedTest
    @CsvSource({"RAISE disk_full, 53100", "PERFORM pg_sleep(3600), 57014"})
    void postgresIsFullOrAStatementNeverReturns_otherTasksGoOn_andItContinuesUnaided(String trouble, String state)
            throws Exception {
        Sql sql = Product.POSTGRES.create(directory);
        String function = "CREATE OR REPLACE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS"
                + " $$ BEGIN IF new.v = '0' THEN %s; END IF; RETURN new; END $$";
        sql.execute(
                TABLE,
                String.format(function, trouble),
                "CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION f()");
        write(100);
        try (StreamsApp app = start(insert(Database.of(sql.url()).withTimeout(Duration.ofSeconds(1))))) {
            awaitError(app, ErrorCategory.PRODUCER_RETRIABLE, state, 2);
            assertOthersGoOn(app);
            await().atMost(LONG).until(() -> sql.query("SELECT k FROM t").size() > 50);

            sql.execute(String.format(function, "NULL"));

            assertEachRecordOnce(app, sql);
        }
    }

    @Test
    void answerToACommitIsLost_batchIsNotRepeated() throws Exception {
        Sql sql = Product.POSTGRES.create(directory);
        sql.execute(TABLE);
        try (var proxy = new LossyProxy(Product.postgres().port());
                StreamsApp app = start(insert(
                        Database.of(sql.url().replace(":" + Product.postgres().port(), ":" + proxy.port()))))) {
            assertThat(app.awaitCaughtUp(LONG)).isTrue();

            var lost = proxy.loseNextCommitAnswer();
            write(100);

            assertEachRecordOnce(app, sql);
            assertThat(lost).isCompleted();
            awaitError(app, ErrorCategory.APPLICATION_RECOVERABLE, "08006", 1);
        }
    }

    /** Each task adds to its own row, waits until the other has, and then adds to the other's. */
    @ParameterizedTest
    @EnumSource(names = {"POSTGRES", "MARIADB"})
    void tasksDeadlock_resolvesByItself(Product product) throws Exception {
        Sql sql = product.create(directory);
        sql.execute("CREATE TABLE t (k VARCHAR(9) PRIMARY KEY, n INTEGER)", "INSERT INTO t VALUES ('a', 0), ('b', 0)");
        var bothHoldALock = new CountDownLatch(2);
        TransactionalSink<String, String> sink = Database.of(sql.url())
                .statement("UPDATE t SET n = n + 1 WHERE k = ?", (row, key, value) -> {
                    row.setString(1, value);
                    row.executeUpdate(); // a batch would take both locks too quickly
                    bothHoldALock.countDown();
                    Uninterruptibles.awaitUninterruptibly(bothHoldALock);
                    row.setString(1, value.equals("a") ? "b" : "a");
                });
        try (var input = TopicWriter.open(log, "in", new StringSerializer(), new StringSerializer(), "test")) {
            input.write("a", "a", 0); // in partition 0
            input.write("c", "b", 0); // in partition 2
            input.commit();
        }

        try (StreamsApp app = start(sink)) {
            assertThat(app.awaitCaughtUp(LONG)).isTrue();
            awaitError(app, ErrorCategory.ABORTABLE, "eadlock", 1);
        }

        assertThat(sql.query("SELECT k, n FROM t")).containsExactlyInAnyOrder("a|2", "b|2");
        assertThat(read("dead")).isEmpty();
    }

    @Test
    void databaseIsFromAnOlderBackup_catchesUp_unlessTheTopicIsPurgedOrRecreated() throws Exception {
        Sql sql = Product.SQLITE.create(directory);
        sql.execute(TABLE);
        for (String backup : List.of("older", "newer")) {
            write(100);
            try (StreamsApp app = start(insert(Database.of(sql.url())))) {
                assertEachRecordOnce(app, sql);
            }
            sql.execute("backup to " + directory.resolve(backup));
        }
        sql.execute("restore from " + directory.resolve("older"));
        try (StreamsApp app = start(insert(Database.of(sql.url())))) {
            assertEachRecordOnce(app, sql);
        }

        log.topics()
                .deleteRecordsBefore(log.topics()
                        .endOffsets(IntStream.range(0, 4)
                                .mapToObj(partition -> new TopicPartition("app-db-to-sink-repartition", partition))
                                .toList()));
        write(100);
        sql.execute("PRAGMA busy_timeout = 60000", "restore from " + directory.resolve("older"));
        assertRefused(sql, "Restore a newer backup");

        sql.execute("PRAGMA busy_timeout = 60000", "restore from " + directory.resolve("newer"));
        try (StreamsApp app = start(insert(Database.of(sql.url())))) {
            assertEachRecordOnce(app, sql);
        }

        log.topics().delete("app-db-to-sink-repartition");
        write(1_000);
        assertRefused(sql, "the topic was recreated");
        assertThat(sql.query("SELECT count(*) FROM t")).containsExactly("300");
    }

    /** Creates a trigger that refuses rows. PostgreSQL's error is that of its guards against wraparound. */
    private static void refuse(Product product, Sql sql, String condition) {
        String trigger = "CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW ";
        switch (product) {
            case POSTGRES ->
                sql.execute(
                        "CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF " + condition
                                + " THEN RAISE program_limit_exceeded USING message = 'refused'; END IF; RETURN new; END $$",
                        trigger + "EXECUTE FUNCTION f()");
            case MARIADB ->
                sql.execute(trigger + "IF " + condition
                        + " THEN SIGNAL SQLSTATE '45000' SET message_text = 'refused'; END IF");
            case SQLITE ->
                sql.execute(
                        "PRAGMA busy_timeout = 60000",
                        trigger + "WHEN " + condition + " BEGIN SELECT RAISE(ROLLBACK, 'refused'); END");
        }
    }

    private static String dropTrigger(Product product) {
        return "DROP TRIGGER g" + (product == Product.POSTGRES ? " ON t" : "");
    }

    private void awaitRefusal(StreamsApp app) {
        await().atMost(LONG)
                .until(() -> !read("dead").isEmpty() || hasError(app, ErrorCategory.PRODUCER_RETRIABLE, "refused", 3));
        assertThat(read("dead")).isEmpty();
    }

    private void assertRefused(Sql sql, String message) {
        try (StreamsApp app = start(insert(Database.of(sql.url())))) {
            await().atMost(LONG).until(app::state, StreamsApp.State.ERROR::equals);
            assertThat(app.failure().orElseThrow()).hasMessageContaining(message);
        }
    }

    private void assertOthersGoOn(StreamsApp app) throws InterruptedException {
        write(100);
        await().atMost(LONG).until(() -> read("out").size() == written);
        assertThat(app.awaitCaughtUp(Duration.ofMillis(20))).isFalse();
    }

    private void assertEachRecordOnce(StreamsApp app, Sql sql) throws InterruptedException {
        assertThat(app.awaitCaughtUp(LONG)).isTrue();
        assertThat(sql.query("SELECT count(*), count(DISTINCT v) FROM t")).containsExactly(written + "|" + written);
        assertThat(read("dead")).isEmpty();
    }

    private static void awaitError(StreamsApp app, ErrorCategory category, String text, int attempt) {
        await().atMost(LONG).until(() -> app.status().errors(), _ -> hasError(app, category, text, attempt));
    }

    private static boolean hasError(StreamsApp app, ErrorCategory category, String text, int attempt) {
        return app.status().errors().stream()
                .anyMatch(error -> error.category().equals(Optional.of(category))
                        && error.message().contains(text)
                        && error.attempt() >= attempt);
    }

    private static TransactionalSink<String, String> insert(Database database) {
        return database.statement("INSERT INTO t (k, v) VALUES (?, ?)", (row, key, value) -> {
            row.setString(1, key);
            row.setString(2, value);
        });
    }

    private StreamsApp start(TransactionalSink<String, String> sink) {
        var builder = new StreamsBuilder();
        KStream<String, String> input = builder.stream("in");
        input.to("out");
        input.writeTo("db", sink);
        return start(builder);
    }

    private StreamsApp start(StreamsBuilder builder) {
        var settings = new Properties();
        settings.put("application.id", "app");
        settings.put("bootstrap.servers", address);
        settings.put("state.dir", directory.resolve("state").toString());
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("retry.backoff.ms", "0");
        settings.put("errors.dead.letter.queue.topic.name", "dead");
        settings.put("production.exception.handler", LogAndContinueProductionExceptionHandler.class);
        var app = new StreamsApp(builder.build(), settings);
        app.start();
        return app;
    }

    private void write(int count) {
        write(IntStream.range(written, written + count)
                .mapToObj(String::valueOf)
                .toList());
    }

    private void write(List<String> values) {
        try (var input = TopicWriter.open(log, "in", new StringSerializer(), new StringSerializer(), "test")) {
            values.forEach(value -> input.write("k" + written++ % 50, value, 0));
            input.commit();
        }
    }

    private List<String> read(String topic) {
        List<String> values = new ArrayList<>();
        try (var reader = TopicReader.open(log, topic, new StringDeserializer(), new StringDeserializer())) {
            reader.readAll().forEach(record -> values.add(record.value()));
        }
        return values;
    }
}
