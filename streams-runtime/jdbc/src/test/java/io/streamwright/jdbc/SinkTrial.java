package io.streamwright.jdbc;

import static io.streamwright.jdbc.Columns.column;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multisets;
import com.zaxxer.hikari.HikariDataSource;
import io.streamwright.StreamsBuilder;
import io.streamwright.errors.LogAndContinueProductionExceptionHandler;
import io.streamwright.kstream.KStream;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.processor.api.Record;
import io.streamwright.runtime.StreamsApp;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import javax.sql.DataSource;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * An application that writes numbers to a {@link FaultyDatabase}, with the judge of its results. A negative number is a bad record, which
 * the handler skips. Confined to the test's thread.
 */
final class SinkTrial implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int PARTITIONS = 3;

    private final String address = "memory:" + UUID.randomUUID();
    private final LogClient log = Logs.open(address, Map.of());
    private final DataSource driver;
    private final Setup setup;
    private final RandomGenerator random;
    private final Path directory;

    private DataSource source;
    private StreamsApp app;
    private boolean poolAutoCommits;
    private int written;

    /** How the application reaches the database, and whether it has a mirror besides its statement. */
    record Setup(Duration timeout, int poolSize, boolean poolAutoCommits, boolean hasMirror, boolean isIndependent) {}

    SinkTrial(DataSource driver, Setup setup, RandomGenerator random, Path directory) {
        this.driver = driver;
        this.setup = setup;
        this.random = random;
        this.directory = directory;
        List.of("in", "out", "dead").forEach(topic -> log.topics().create(new TopicSpec(topic, PARTITIONS, Map.of())));
        poolAutoCommits = setup.poolAutoCommits();
    }

    void start() {
        source = setup.poolSize() == 0 ? driver : pool();
        Database shared = Database.of(source).withTimeout(setup.timeout());
        Database database = setup.isIndependent() ? shared.withIndependentSinks() : shared;
        var builder = new StreamsBuilder();
        KStream<String, Integer> input = builder.stream("in");
        input.to("out");
        input.writeTo("rows", database.statement("INSERT INTO t VALUES (?, ?, ?)", (row, key, value) -> {
            row.setString(1, key);
            row.setInt(2, value);
            row.setString(3, FaultyDatabase.PAD);
        }));
        if (setup.hasMirror()) {
            input.filter((_, value) -> value >= 0 && value % 5 == 0)
                    .writeTo("latest", database.table("m", column("k", String.class), column("n", Integer.class)));
        }
        var settings = new Properties();
        settings.put("application.id", "app");
        settings.put("bootstrap.servers", address);
        settings.put("state.dir", directory.resolve("state").toString());
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.IntegerSerde.class);
        settings.put("commit.interval.ms", "5");
        settings.put("retry.backoff.ms", "5");
        settings.put("errors.dead.letter.queue.topic.name", "dead");
        settings.put("production.exception.handler", LogAndContinueProductionExceptionHandler.class);
        app = new StreamsApp(builder.build(), settings);
        app.start();
    }

    private DataSource pool() {
        var pool = new HikariDataSource();
        pool.setDataSource(driver);
        pool.setMaximumPoolSize(setup.poolSize());
        pool.setAutoCommit(poolAutoCommits);
        return pool;
    }

    /** Takes effect at the next start. */
    void turnAutoCommitOn() {
        poolAutoCommits = true;
    }

    /** Makes the pool's only connection release the lock of an SQLite file while an action runs. */
    <T> T whilePoolIsUnlocked(Callable<T> action) throws Exception {
        var pool = (HikariDataSource) source;
        try (Connection borrowed = pool.getConnection()) {
            Connection physical = borrowed.unwrap(Connection.class);
            physical.setAutoCommit(true);
            T result = action.call();
            try {
                physical.setAutoCommit(false);
            } catch (SQLException _) { // the action has kept the lock
                pool.evictConnection(borrowed);
            }
            return result;
        }
    }

    void restart() {
        stop();
        start();
    }

    /** Writes records to every partition. About one in 100 is bad. */
    void write() {
        try (var input = TopicWriter.open(log, "in", new StringSerializer(), new IntegerSerializer(), "test")) {
            for (int key = 0; key < 12; key++) {
                written++;
                input.write("k" + key, random.nextInt(100) == 0 ? -written : written, 0);
            }
            input.commit();
        }
    }

    /** Keeps the sink busy, at a rate that falls with time, until something has happened. */
    void writeUntil(String what, BooleanSupplier hasHappened) {
        await(what)
                .atMost(LIMIT)
                .pollInSameThread()
                .pollInterval((polls, _) -> Duration.ofMillis(5L * polls))
                .until(() -> {
                    assertThat(app.failure()).isEmpty();
                    write();
                    return hasHappened.getAsBoolean();
                });
    }

    void catchUp() throws InterruptedException {
        assertThat(app.awaitCaughtUp(LIMIT))
                .as(() -> "caught up: " + app.status())
                .isTrue();
    }

    /** Compares the tables and the dead letters with the committed output. It first writes, since only a write reveals a failover. */
    void judge(Sql sql) throws InterruptedException {
        write();
        catchUp();
        List<String> good = new ArrayList<>();
        Set<Integer> bad = new TreeSet<>();
        Map<String, String> latest = new HashMap<>();
        for (Record<String, Integer> result : read("out")) {
            String row = result.key() + "|" + result.value();
            if (result.value() < 0) {
                bad.add(result.value());
            } else {
                good.add(row);
                if (setup.hasMirror() && result.value() % 5 == 0) {
                    latest.put(result.key(), row);
                }
            }
        }
        assertThat(good.size() + bad.size()).isEqualTo(written);
        // A set, since a replica that lags is offered a bad record again.
        assertThat(new TreeSet<>(read("dead").stream().map(Record::value).toList()))
                .as("dead letters")
                .isEqualTo(bad);
        assertSameRows("t", sql.query("SELECT k, n FROM t"), good);
        assertSameRows("m", sql.query("SELECT k, n FROM m"), latest.values());
    }

    private static void assertSameRows(String table, Collection<String> actual, Collection<String> expected) {
        assertThat(Multisets.difference(HashMultiset.create(expected), HashMultiset.create(actual)))
                .as("rows that %s lacks, of %d", table, expected.size())
                .isEmpty();
        assertThat(Multisets.difference(HashMultiset.create(actual), HashMultiset.create(expected)))
                .as("surplus rows of %s, beside %d", table, expected.size())
                .isEmpty();
    }

    private List<Record<String, Integer>> read(String topic) {
        List<Record<String, Integer>> records = new ArrayList<>();
        try (var reader = TopicReader.open(log, topic, new StringDeserializer(), new IntegerDeserializer())) {
            reader.readAll().forEach(record -> records.add(new Record<>(record.key(), record.value(), 0)));
        }
        return records;
    }

    void stop() {
        app.close();
        if (source instanceof HikariDataSource pool) {
            pool.close();
        }
    }

    @Override
    public void close() {
        try (log) {
            stop();
        }
    }
}
