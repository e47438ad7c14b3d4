package io.streamwright.jdbc;

import static io.streamwright.jdbc.Columns.column;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sinks of one task that write to one database. Lines have other keys than the orders that they refer to. */
@Tag("slow")
final class RelatedSinksTest {
    private static final String COUNTS = "SELECT (SELECT count(*) FROM orders) || ' ' || (SELECT count(*) FROM lines)";

    private static final String BLOCK =
            "CREATE TRIGGER block BEFORE INSERT ON orders BEGIN INSERT INTO lines VALUES (NULL, NULL); END";

    @TempDir
    private Path directory;

    private SqliteApp shop;

    @AfterEach
    void closeLog() {
        shop.close();
    }

    @BeforeEach
    void createTables() throws SQLException {
        shop = new SqliteApp(directory, 3);
        shop.execute("CREATE TABLE orders (id TEXT PRIMARY KEY, state TEXT)");
        shop.execute("CREATE TABLE lines (id TEXT NOT NULL, order_id TEXT REFERENCES orders)");
    }

    @Test
    void backlogAndLiveOrders_eachLineFollowsItsOrder() throws Exception {
        int backlog = LongRuns.choose(1_000, 20_000);
        write(0, backlog, "new");
        try (StreamsApp app = shop.start(this::related)) {
            for (int start = backlog; start < backlog + 100; start += 20) {
                write(start, start + 20, "new");
                SqliteApp.catchUp(app);
            }
        }

        assertThat(shop.query(COUNTS)).containsExactly((backlog + 100) + " " + (backlog + 100));
    }

    @Test
    void ownTopicsHaveUnwrittenRecords_theyAreWrittenBeforeTheSharedTopic() throws Exception {
        write(0, 600, "new");
        shop.execute(BLOCK);
        assertThat(shop.failureOf(
                        builder -> sinks(builder, () -> shop.database().withIndependentSinks())))
                .hasMessageContaining("rejects a record");
        shop.execute("DROP TRIGGER block");
        write(0, 600, "paid");

        shop.run(this::related);

        assertThat(shop.query(COUNTS)).containsExactly("600 1200");
        assertThat(shop.query("SELECT DISTINCT state FROM orders")).containsExactly("paid");
    }

    /** Only a later line can show that the table accepts rows, and it needs its order, which is not written yet. */
    @Test
    void triggerRefusesTheFirstLines_theyAreRejected() throws Exception {
        write(0, 100, "new");
        shop.execute("CREATE TRIGGER early BEFORE INSERT ON lines WHEN CAST(new.order_id AS INTEGER) < 30"
                + " BEGIN SELECT RAISE(ABORT, 'too early'); END");

        assertThat(shop.failureOf(this::related)).hasMessageContaining("sink lines rejects");
    }

    @Test
    void sinksShareATopic_otherSubTopologiesKeepTheirNumbers() {
        var builder = new StreamsBuilder();
        related(builder);
        builder.stream("other", Consumed.as("later"))
                .writeTo("alone", shop.database().statement("SELECT 1", (row, key, value) -> {}));
        Topology topology = builder.build().addSource("added", "more");

        assertThat(topology.describe().toString())
                .containsSubsequence(
                        "Sub-topology: 1",
                        "Source: orders-reader",
                        "Sub-topology: 2",
                        "Source: lines-reader",
                        "Sub-topology: 3",
                        "Source: later",
                        "Sub-topology: 4",
                        "Source: alone-reader",
                        "Sub-topology: 5",
                        "Source: added",
                        "Sub-topology: 6",
                        "Source: orders-shared-reader")
                .doesNotContain("alone-shared");
    }

    @Test
    void sinkJoinsAPurgedTopic_itStarts_andCannotLeaveWithUnwrittenRecords() throws Exception {
        shop.execute("CREATE TABLE notes (id TEXT)");
        Consumer<StreamsBuilder> withNotes = builder -> sinks(builder, shop::database)
                .writeTo(
                        "notes",
                        shop.database()
                                .statement("INSERT INTO notes VALUES (?)", (row, id, state) -> row.setString(1, id)));
        write(0, 10, "new");
        shop.run(this::related);
        shop.purge();
        write(10, 20, "new");
        shop.run(withNotes);
        assertThat(shop.query("SELECT id FROM notes")).hasSize(10);

        write(20, 21, "new");
        shop.execute(BLOCK);
        assertThat(shop.failureOf(withNotes)).hasMessageContaining("sink orders rejects");
        shop.execute("DROP TRIGGER block");

        assertThat(shop.failureOf(this::related)).hasMessageContaining("deployment.accepted.changes=notes");
        shop.run(this::related, "notes");
        assertThat(shop.query(COUNTS)).containsExactly("21 21");
    }

    @Test
    void oneTableIsRecreated_onlyItsSinkWritesAgain() throws Exception {
        write(0, 50, "new");
        shop.run(this::related);
        shop.execute("PRAGMA foreign_keys = off; DROP TABLE orders");
        shop.execute("CREATE TABLE orders (id TEXT PRIMARY KEY, state TEXT, note TEXT)");
        write(50, 60, "new");

        shop.run(this::related);

        assertThat(shop.query(COUNTS)).containsExactly("60 60");
    }

    @Test
    void databaseLosesAllCommits_bothTablesAreWrittenAgain() throws Exception {
        shop.execute("backup to " + directory.resolve("backup"));
        write(0, 50, "new");
        try (StreamsApp app = shop.start(this::related)) {
            SqliteApp.catchUp(app);

            shop.execute("restore from " + directory.resolve("backup"));
            write(50, 100, "new");

            SqliteApp.catchUp(app);
        }
        assertThat(shop.query(COUNTS)).containsExactly("100 100");
    }

    @Test
    void serdeOfASharedTopic_getsTheNameOfItsSinksOwn() throws Exception {
        Serde<String> topics = Serdes.serdeFrom(
                (topic, value) -> topic.getBytes(UTF_8), (topic, bytes) -> new String(bytes, UTF_8) + " " + topic);
        write(0, 1, "new");

        shop.run(builder -> sinks(builder, shop::database)
                .writeTo(
                        "t",
                        shop.database()
                                .table("t", column("k", String.class), column("v", String.class))
                                .createdIfMissing(),
                        Repartitioned.with(null, topics)));

        assertThat(shop.query("SELECT v FROM t"))
                .containsExactly("app-t-to-sink-repartition app-t-to-sink-repartition");
    }

    private void related(StreamsBuilder builder) {
        sinks(builder, shop::database);
    }

    private static KStream<String, String> sinks(StreamsBuilder builder, Supplier<Database> database) {
        KStream<String, String> orders = builder.stream("in");
        orders.writeTo(
                "orders",
                database.get()
                        .table("orders", column("id", String.class), column("state", String.class))
                        .createdIfMissing());
        orders.map((id, state) -> KeyValue.pair("line of " + id, id))
                .writeTo("lines", database.get().statement("INSERT INTO lines VALUES (?, ?)", (row, id, order) -> {
                    row.setString(1, id);
                    row.setString(2, order);
                }));
        return orders;
    }

    private void write(int start, int end, String state) {
        shop.write(
                0, IntStream.range(start, end).mapToObj(id -> id + "=" + state).toArray(String[]::new));
    }
}
