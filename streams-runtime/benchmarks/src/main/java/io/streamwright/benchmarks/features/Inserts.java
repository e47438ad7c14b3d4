package io.streamwright.benchmarks.features;

import static com.google.common.base.Verify.verify;

import io.streamwright.benchmarks.dsl.rows.Sources;
import io.streamwright.benchmarks.wide.Cell;
import io.streamwright.benchmarks.wide.Cost;
import io.streamwright.benchmarks.wide.Stopwatch;
import io.streamwright.benchmarks.wide.Tally;
import io.streamwright.jdbc.Database;
import io.streamwright.runtime.StreamsApp;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Inserts the input into SQLite, through a sink or in a loop that is not exactly-once. Both are timed from their first record. */
final class Inserts {
    private static final String INSERT = "INSERT INTO results VALUES (?, ?)";
    private static final int BATCH_ROWS = 4_096;

    private Inserts() {}

    static Cost bySink(Cell cell, Stopwatch stopwatch, Tally results) throws SQLException, InterruptedException {
        String url = createTable(cell);
        var in = new Sources(cell, stopwatch);
        in.stream().writeTo("results", Database.of(url).statement(INSERT, Inserts::bind));
        Cost cost;
        try (StreamsApp app = in.start()) {
            verify(app.awaitCaughtUp(Duration.ofMinutes(10)), "the application has not caught up");
            cost = stopwatch.elapsed();
        }
        readTable(url, results);
        return cost;
    }

    static Cost byLoop(Cell cell, Stopwatch stopwatch, Tally results) throws SQLException {
        String url = createTable(cell);
        Cost cost;
        try (var input = new PlainReader(cell, cell.inputTopics().getFirst());
                Connection connection = DriverManager.getConnection(url);
                PreparedStatement insert = connection.prepareStatement(INSERT)) {
            connection.setAutoCommit(false);
            while (input.hasMore()) {
                for (int rows = 0; rows < BATCH_ROWS && input.hasMore(); ) {
                    for (ConsumerRecord<Long, Long> record : input.poll()) {
                        stopwatch.start();
                        bind(insert, record.key(), record.value());
                        insert.addBatch();
                        rows++;
                    }
                }
                insert.executeBatch();
                connection.commit();
            }
            cost = stopwatch.elapsed();
        }
        readTable(url, results);
        return cost;
    }

    private static String createTable(Cell cell) throws SQLException {
        String url = "jdbc:sqlite:" + cell.directory().resolve("results.db");
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA journal_mode = WAL");
            statement.execute("CREATE TABLE results (id BIGINT, amount BIGINT)");
        }
        return url;
    }

    private static void bind(PreparedStatement row, Long key, Long value) throws SQLException {
        row.setLong(1, key);
        row.setLong(2, value);
    }

    private static void readTable(String url, Tally results) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT id, amount FROM results")) {
            while (rows.next()) {
                results.put(rows.getLong(1), rows.getLong(2));
            }
        }
    }
}
