package io.streamwright.released;

import static io.streamwright.jdbc.Columns.column;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.jdbc.Database;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Delayed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicWriter;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.Timers;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.state.TimerStore;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that this build continues from the pending calls, timers, delayed records, combined counts and sink position
 * that a released build stored. The archive is of a process that was halted while one customer's calls were pending.
 */
@Tag("slow")
class ReleasedWorkTest {
    private static final int STORED_ORDERS = 1_000;
    private static final int COMPARED_ORDERS = 2_000;

    /** Twenty more minutes of orders make every timer due that is compared. */
    private static final int ALL_ORDERS = COMPARED_ORDERS + 1_200;

    private static final long FIRST_TIMESTAMP = 1_700_000_400_000L;
    private static final Duration DELAY = Duration.ofMinutes(10);
    private static final Serde<String> STRING = Serdes.String();
    private static final Serde<Long> LONG = Serdes.Long();
    private static final TimerStore<String, String> TIMERS = new TimerStore<>("reminders", STRING, STRING);

    @ParameterizedTest
    @ValueSource(strings = {"bdb322fd", "d1334c59", "c84da666", "049d7639", "1daf23ee"})
    void pendingWork_endsWithTheResultsOfABatch(String release, @TempDir Path directory) throws Exception {
        Release.unzip("state-" + release + "-work.zip", directory);
        String address = "embedded:" + directory.resolve("work/log");
        String url = "jdbc:sqlite:" + directory.resolve("work/shop.db");
        writeOrders(address, STORED_ORDERS, ALL_ORDERS);

        Properties config = config(address);
        runToEnd(topology(config, url, Set.of()), config);

        assertThat(results(address)).isEqualTo(batchResults());
        assertThat(counts(address)).isEqualTo(batchCounts());
        assertThat(query(url, "SELECT customer, orders FROM tally")).isEqualTo(batchCounts());
    }

    /** The archive has 300 orders. Both sinks had written the first 100, and then found their database locked. */
    @Test
    void unwrittenRecordsOfTwoSinksOfBdb322fd_areWrittenOnceAndBeforeNewOnes(@TempDir Path directory) throws Exception {
        Release.unzip("state-bdb322fd-sinks.zip", directory);
        String address = "embedded:" + directory.resolve("sinks/log");
        String url = "jdbc:sqlite:" + directory.resolve("sinks/shop.db");
        assertThat(query(url, "SELECT state, count(*) FROM history GROUP BY state"))
                .isEqualTo(Map.of("new", 100L));
        try (var orders = TopicWriter.open(address, "orders", STRING.serializer(), STRING.serializer())) {
            for (int order = 150; order < 300; order++) {
                orders.write("o" + order, "paid", FIRST_TIMESTAMP);
            }
        }
        Database database = Database.of(url);
        var builder = new StreamsBuilder();
        KStream<String, String> orders = builder.stream("orders", Consumed.with(STRING, STRING));
        orders.writeTo("orders", database.table("orders", column("id", String.class), column("state", String.class)));
        orders.writeTo(
                "history",
                database.statement("INSERT INTO history VALUES (?)", (row, id, state) -> row.setString(1, state)));

        runToEnd(builder.build(), Map.of("application.id", "released-sinks", "bootstrap.servers", address));

        assertThat(query(url, "SELECT state, count(*) FROM orders GROUP BY state"))
                .isEqualTo(Map.of("new", 150L, "paid", 150L));
        assertThat(query(url, "SELECT state, count(*) FROM history GROUP BY state"))
                .isEqualTo(Map.of("new", 300L, "paid", 150L));
    }

    /** Writes the content of the archive {@code work} to a directory, with the build on the class path. */
    public static void main(String[] args) throws SQLException {
        String address = "embedded:" + Path.of(args[0], "work/log");
        String url = "jdbc:sqlite:" + Path.of(args[0], "work/shop.db");
        Release.createLog(address, 2, List.of("orders", "results", "counts"));
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE tally (customer TEXT PRIMARY KEY, orders INTEGER)");
            for (String customer : batchCounts().keySet()) {
                statement.execute("INSERT INTO tally VALUES ('" + customer + "', 0)");
            }
        }
        writeOrders(address, 0, STORED_ORDERS);
        Properties config = config(address);
        try (var app = new StreamsApp(topology(config, url, Set.of("c7")), config)) {
            app.start();
            // A sink writes only committed records, so the pending calls are stored by then.
            await().atMost(Duration.ofMinutes(1))
                    .until(() ->
                            query(url, "SELECT 'all', sum(orders) FROM tally").get("all") == STORED_ORDERS);
            Release.halt();
        }
    }

    private static void writeOrders(String address, int startOrder, int endOrder) {
        try (var orders = TopicWriter.open(address, "orders", STRING.serializer(), STRING.serializer())) {
            for (int order = startOrder; order < endOrder; order++) {
                orders.write("o" + order, customer(order), FIRST_TIMESTAMP + order * 1_000L);
            }
        }
    }

    private static Properties config(String address) {
        Properties config = new Properties();
        config.putAll(
                Map.of("application.id", "released-work", "bootstrap.servers", address, "dsl.combine.counts", "true"));
        return config;
    }

    private static void runToEnd(Topology topology, Map<?, ?> config) throws InterruptedException {
        try (var app = new StreamsApp(topology, new StreamsConfig(config))) {
            app.start();
            assertThat(app.awaitCaughtUp(Duration.ofMinutes(2)))
                    .as(() -> "caught up: " + app.state() + " " + app.failure())
                    .isTrue();
        }
    }

    /** The order of the operators must not change: generated store and topic names depend on it. */
    private static Topology topology(Properties config, String url, Set<String> unanswered) {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, String> orders = builder.stream("orders", Consumed.with(STRING, STRING));
        orders.mapValuesAsync(
                        (id, customer) -> unanswered.contains(customer)
                                ? new CompletableFuture<String>()
                                : CompletableFuture.completedFuture(customer),
                        Async.with(STRING, STRING).withName("score"))
                .selectKey((id, customer) -> "call " + id)
                .to("results", Produced.with(STRING, STRING));
        builder.addStateStore(TIMERS.builder());
        orders.process(Reminder::new, TIMERS.name()).to("results", Produced.with(STRING, STRING));
        orders.delay(Delayed.inEventTime(DELAY))
                .selectKey((id, customer) -> "delay " + id)
                .to("results", Produced.with(STRING, STRING));
        orders.groupBy((id, customer) -> customer, Grouped.with(STRING, STRING))
                .count(Materialized.as("counts"))
                .toStream()
                .to("counts", Produced.with(STRING, LONG));
        orders.writeTo(
                "tally",
                Database.of(url)
                        .statement(
                                "UPDATE tally SET orders = orders + 1 WHERE customer = ?",
                                (row, id, customer) -> row.setString(1, customer)));
        return builder.build(config);
    }

    private static List<String> results(String address) {
        List<String> results = new ArrayList<>();
        try (var reader = TopicReader.open(address, "results", STRING.deserializer(), STRING.deserializer())) {
            for (ConsumerRecord<String, String> record : reader.readAll()) {
                int order = Integer.parseInt(record.key().substring(record.key().lastIndexOf('o') + 1));
                if (order < COMPARED_ORDERS) {
                    results.add(record.key() + "=" + record.value());
                }
            }
        }
        return results.stream().sorted().toList();
    }

    private static Map<String, Long> counts(String address) {
        Map<String, Long> counts = new HashMap<>();
        try (var reader = TopicReader.open(address, "counts", STRING.deserializer(), LONG.deserializer())) {
            reader.readAll().forEach(record -> counts.put(record.key(), record.value()));
        }
        return counts;
    }

    private static Map<String, Long> query(String url, String sql) throws SQLException {
        Map<String, Long> counts = new HashMap<>();
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                counts.put(rows.getString(1), rows.getLong(2));
            }
        }
        return counts;
    }

    private static List<String> batchResults() {
        List<String> results = new ArrayList<>();
        for (int order = 0; order < COMPARED_ORDERS; order++) {
            for (String kind : List.of("call", "timer", "delay")) {
                results.add(kind + " o" + order + "=" + customer(order));
            }
        }
        return results.stream().sorted().toList();
    }

    private static Map<String, Long> batchCounts() {
        Map<String, Long> counts = new HashMap<>();
        for (int order = 0; order < ALL_ORDERS; order++) {
            counts.merge(customer(order), 1L, Long::sum);
        }
        return counts;
    }

    private static String customer(int order) {
        return "c" + new SplittableRandom(order).nextInt(20);
    }

    private static final class Reminder extends ContextualProcessor<String, String, String, String> {
        private Timers<String, String> timers;

        @Override
        public void init(ProcessorContext<String, String> context) {
            super.init(context);
            timers = context.timers(
                    TIMERS,
                    timer -> context.forward(new Record<>("timer " + timer.key(), timer.payload(), timer.dueMs())));
        }

        @Override
        public void process(Record<String, String> order) {
            timers.setInEventTime(order.key(), "due", order.timestamp() + DELAY.toMillis(), order.value());
        }
    }
}
