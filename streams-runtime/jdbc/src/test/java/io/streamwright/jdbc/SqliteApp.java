package io.streamwright.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;
import io.streamwright.StreamsBuilder;
import io.streamwright.errors.StreamsException;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.state.BuiltInDslStoreSuppliers;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;

/** Runs deployments of one application on a log in memory and an SQLite file that enforces foreign keys. */
final class SqliteApp implements AutoCloseable {
    static final Duration LONG = Duration.ofMinutes(1);

    private final String address = "memory:" + UUID.randomUUID();
    private final EngineLog log = LogProviders.open(address, Map.of());
    private final Path directory;
    private final String url;

    SqliteApp(Path directory, int partitions) {
        this.directory = directory;
        this.url =
                "jdbc:sqlite:" + directory.resolve("shop.db") + "?foreign_keys=on&synchronous=off&busy_timeout=60000";
        log.topics().create(new TopicSpec("in", partitions, Map.of()));
    }

    Database database() {
        return Database.of(url);
    }

    StreamsApp start(Consumer<StreamsBuilder> topology, String... acceptedChanges) {
        var builder = new StreamsBuilder();
        topology.accept(builder);
        var settings = new Properties();
        settings.put("application.id", "app");
        settings.put("bootstrap.servers", address);
        settings.put("state.dir", directory.resolve("state").toString());
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        if (!LongRuns.isLong()) {
            settings.put("dsl.store.suppliers.class", BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        }
        settings.put("commit.interval.ms", "10");
        settings.put("retry.backoff.ms", "1");
        settings.put("deployment.accepted.changes", String.join(",", acceptedChanges));
        var app = new StreamsApp(builder.build(), settings);
        app.start();
        return app;
    }

    void run(Consumer<StreamsBuilder> topology, String... acceptedChanges) throws InterruptedException {
        try (StreamsApp app = start(topology, acceptedChanges)) {
            catchUp(app);
        }
    }

    static void catchUp(StreamsApp app) throws InterruptedException {
        assertThat(app.awaitCaughtUp(LONG))
                .as(() -> "caught up: " + app.failure())
                .isTrue();
    }

    Throwable failureOf(Consumer<StreamsBuilder> topology) {
        try (StreamsApp app = start(topology)) {
            assertThatThrownBy(() -> app.awaitCaughtUp(LONG)).isInstanceOf(StreamsException.class);
            return app.failure().orElseThrow();
        }
    }

    /** Writes input records of the form key=value. */
    void write(long timestamp, String... records) {
        try (var input = TopicWriter.open(log, "in", new StringSerializer(), new StringSerializer(), "test")) {
            for (String record : records) {
                String[] parts = record.split("=", 2);
                input.write(parts[0], parts[1], timestamp);
            }
            input.commit();
        }
    }

    /** Has the effect of the sinks' retention passing. */
    void purge() {
        log.topics()
                .deleteRecordsBefore(Maps.transformValues(
                        Maps.filterKeys(
                                log.topics().lastCommittedOffsets("app"),
                                partition -> partition.topic().endsWith("-to-sink-repartition")),
                        OffsetAndMetadata::offset));
    }

    void execute(String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.executeUpdate(sql);
        }
    }

    List<String> query(String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            List<String> all = new ArrayList<>();
            while (rows.next()) {
                all.add(rows.getString(1));
            }
            return all;
        }
    }

    @Override
    public void close() {
        log.close();
    }
}
