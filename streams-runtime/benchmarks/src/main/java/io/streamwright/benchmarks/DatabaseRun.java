package io.streamwright.benchmarks;

import static com.google.common.base.Verify.verify;

import com.zaxxer.hikari.HikariDataSource;
import io.streamwright.StreamsBuilder;
import io.streamwright.benchmarks.trial.Engine;
import io.streamwright.harness.database.LocalPostgres;
import io.streamwright.jdbc.Database;
import io.streamwright.kstream.Consumed;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.runtime.StreamsApp;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.LongStream;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;

/** Inserts the same rows into PostgreSQL from memory, and through a topology, in this process. Confined to one thread. */
final class DatabaseRun implements AutoCloseable {
    private static final String INSERT = "INSERT INTO results (id, note) VALUES (?, ?)";
    private static final int BATCH_ROWS = 4_096;
    private static final int PARTITIONS = 4;

    private final LocalPostgres server;
    private final HikariDataSource pool = new HikariDataSource();
    private final List<String> notes;

    DatabaseRun(Path programs, int rows) throws IOException, InterruptedException {
        server = LocalPostgres.start(programs);
        pool.setJdbcUrl(server.url());
        notes = LongStream.range(0, rows)
                .mapToObj(id -> "order " + id + " of O'Neill \"& Sons\"; DROP TABLE results; --")
                .toList();
    }

    /** Returns the rows per second of a loop on one connection that commits each batch. */
    double plainLoop() throws SQLException {
        emptyTable();
        long startNanos = System.nanoTime();
        try (Connection connection = pool.getConnection();
                PreparedStatement insert = connection.prepareStatement(INSERT)) {
            connection.setAutoCommit(false);
            for (int id = 0; id < notes.size(); id++) {
                bind(insert, (long) id, notes.get(id));
                insert.addBatch();
                if ((id + 1) % BATCH_ROWS == 0 || id + 1 == notes.size()) {
                    insert.executeBatch();
                    connection.commit();
                }
            }
        }
        return checkedRate(System.nanoTime() - startNanos);
    }

    /** Returns the rows per second of an application with a backlog, from its start until it has caught up. */
    double sink(Testbed testbed, Engine engine) throws IOException, InterruptedException, SQLException {
        Properties settings = testbed.newApplication(engine);
        String topic = settings.getProperty("application.id") + "-input";
        try (LogClient log = Logs.open(settings.getProperty("bootstrap.servers"), Map.of())) {
            log.topics().create(new TopicSpec(topic, PARTITIONS, Map.of()));
            try (var input = TopicWriter.open(log, topic, new LongSerializer(), new StringSerializer(), topic)) {
                for (int id = 0; id < notes.size(); id++) {
                    input.write((long) id, notes.get(id), System.currentTimeMillis());
                    if ((id + 1) % (10 * BATCH_ROWS) == 0 || id + 1 == notes.size()) {
                        input.commit();
                    }
                }
            }
            emptyTable();
            var builder = new StreamsBuilder();
            builder.stream(topic, Consumed.with(Serdes.Long(), Serdes.String()))
                    .writeTo("results", Database.of(pool).statement(INSERT, DatabaseRun::bind));
            long startNanos = System.nanoTime();
            try (StreamsApp app = new StreamsApp(builder.build(), settings)) {
                app.start();
                verify(app.awaitCaughtUp(Duration.ofMinutes(10)), "the application has not caught up");
                return checkedRate(System.nanoTime() - startNanos);
            }
        }
    }

    private static void bind(PreparedStatement row, Long id, String note) throws SQLException {
        row.setLong(1, id);
        row.setString(2, note);
    }

    private void emptyTable() throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("DROP TABLE IF EXISTS results; CREATE TABLE results (id BIGINT PRIMARY KEY, note TEXT)");
            statement.execute("CHECKPOINT");
        }
    }

    private double checkedRate(long nanos) throws SQLException {
        try (Connection connection = pool.getConnection();
                PreparedStatement count = connection.prepareStatement(
                        "SELECT count(*) FROM results WHERE note = replace(?, 'order 0', 'order ' || id)")) {
            count.setString(1, notes.get(0));
            try (ResultSet row = count.executeQuery()) {
                verify(row.next() && row.getLong(1) == notes.size(), "the table lacks rows, or they were changed");
            }
        }
        return notes.size() * 1e9 / nanos;
    }

    @Override
    public void close() {
        try (server) {
            pool.close();
        }
    }
}
