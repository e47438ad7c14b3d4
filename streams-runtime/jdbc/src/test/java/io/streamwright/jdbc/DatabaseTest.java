package io.streamwright.jdbc;

import static io.streamwright.jdbc.Columns.column;
import static io.streamwright.jdbc.Columns.columnsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.base.Throwables;
import io.streamwright.StreamsBuilder;
import io.streamwright.errors.InvalidConfigurationTransactionException;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.testing.TopologyTestDriver;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.function.Function;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.SQLiteDataSource;

/** Topologies that write to SQLite, and mistakes in setting a sink up. The examples' tests run all supported databases. */
final class DatabaseTest {
    private static final TopicPartition PARTITION = new TopicPartition("topic", 0);

    private final SQLiteDataSource sqlite = new SQLiteDataSource();
    private final StreamsBuilder builder = new StreamsBuilder();

    @TempDir
    private Path directory;

    @BeforeEach
    void nameTheFile() {
        sqlite.setUrl("jdbc:sqlite:" + directory.resolve("shop.db"));
    }

    private record Sale(int units) {}

    private record Total(String item, long unitsSold) {}

    private static void manual(DataSource dataSource, KTable<String, Total> totals, KStream<String, Sale> sales) {
        Database database = Database.of(dataSource); // a pool, or a URL such as "jdbc:sqlite:shop.db"

        // A table is mirrored by upserts and deletes.
        totals.writeTo("totals", database.table("totals", column("item", String.class), columnsOf(Total.class)));

        // A stream runs any statement, once for each record.
        sales.writeTo(
                "stock", database.statement("UPDATE stock SET units = units - ? WHERE item = ?", (row, item, sale) -> {
                    row.setInt(1, sale.units());
                    row.setString(2, item);
                }));
    }

    @Test
    void codeOfTheManual_isThatOfThisTest() throws IOException {
        String code = Pattern.compile("(?s)```java\n(Database .*?)```")
                .matcher(Files.readString(Path.of("../../docs/develop/databases.md")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);

        assertThat(Files.readString(Path.of("src/test/java/io/streamwright/jdbc/DatabaseTest.java")))
                .containsIgnoringWhitespaces(code);
    }

    @Test
    void codeOfTheManual_mirrorsAndUpdates() throws SQLException {
        execute("CREATE TABLE totals (item TEXT PRIMARY KEY, UnitsSold INTEGER)");
        execute("CREATE TABLE stock AS SELECT 'tea' AS item, 10 AS units");
        manual(
                sqlite,
                builder.table("totals", Consumed.with(null, serde(total -> total.unitsSold, n -> new Total("", n)))),
                builder.stream(
                        "sales", Consumed.with(null, serde(sale -> (long) sale.units, n -> new Sale(n.intValue())))));
        try (TopologyTestDriver driver = driver()) {
            var totals = driver.createInputTopic("totals", new StringSerializer(), new StringSerializer());
            var sales = driver.createInputTopic("sales", new StringSerializer(), new StringSerializer());

            totals.pipeInput("tea", "1");
            totals.pipeInput("jam", "1");
            totals.pipeInput("tea", "3");
            totals.pipeInput("jam", (String) null);
            sales.pipeInput("tea", "1");
            sales.pipeInput("tea", "2");

            assertThat(query("SELECT item || '=' || UnitsSold FROM totals")).containsExactly("tea=3");
            assertThat(query("SELECT units FROM stock")).containsExactly("7");
        }
    }

    @Test
    void windowedTable_hasARowForEachWindow() throws SQLException {
        builder.<String, String>stream("sales")
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMinutes(1)))
                .count()
                .writeTo(
                        "counts",
                        Database.of(sqlite.getUrl())
                                .table(
                                        "counts",
                                        Columns.windowed(column("item", String.class)),
                                        column("n", Long.class))
                                .createdIfMissing());
        try (TopologyTestDriver driver = driver()) {
            var sales = driver.createInputTopic("sales", new StringSerializer(), new StringSerializer());

            sales.pipeInput("tea", "", 1);
            sales.pipeInput("tea", "", 2);
            sales.pipeInput("tea", "", 60_000);

            assertThat(query("SELECT concat_ws(' ', item, window_start, window_end, n) FROM counts ORDER BY 1"))
                    .containsExactly(
                            "tea 1970-01-01T00:00:00.000000Z 1970-01-01T00:01:00.000000Z 2",
                            "tea 1970-01-01T00:01:00.000000Z 1970-01-01T00:02:00.000000Z 1");
        }
    }

    @Test
    void tableIsMissing_driverFailsAtItsStart() {
        builder.<String, String>stream("sales")
                .writeTo("db", Database.of(sqlite).table("t", column("k", String.class), column("v", String.class)));

        assertThatThrownBy(this::driver).hasMessageContaining("run: CREATE TABLE IF NOT EXISTS `t` (`k` TEXT NOT NULL");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "No suitable driver found for jdbc:postgresql://db/shop?user=ann&password=hunter 2",
                "cannot parse postgres://ann:hunter2@db/shop",
                "bad option in {user=ann, sslPassword = hunter2}",
            })
    void driverQuotesItsUrl_errorHasNoCredentials(String message) {
        var failing = new SQLiteDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                var error = new SQLException("pool failed", new IllegalArgumentException(message));
                error.addSuppressed(new SQLException(message));
                throw error;
            }
        };

        Throwable failure = catchThrowable(() -> Database.of(failing)
                .statement("SELECT 1", (row, key, value) -> {})
                .open(PARTITION));

        assertThat(Throwables.getStackTraceAsString(failure))
                .contains("cannot connect")
                .doesNotContain("hunter");
    }

    @Test
    void unusableUrl_isRefusedWithoutQuotingIt() {
        assertThat(Throwables.getStackTraceAsString(
                        catchThrowable(() -> Database.of("postgres://ann:hunter2@db/shop"))))
                .contains("It must begin with jdbc:postgresql://")
                .doesNotContain("hunter");
        assertThatThrownBy(() -> Database.of("jdbc:sqlite::memory:")).hasMessageContaining("name a file");
        assertThatThrownBy(() -> Database.of("jdbc:sqlite:" + directory.resolve("no/such.db"))
                        .statement("SELECT 1", (row, key, value) -> {})
                        .open(PARTITION))
                .isInstanceOf(InvalidConfigurationTransactionException.class)
                .hasMessageContaining("directory must exist");
    }

    @Test
    void unusableColumns_areRefusedAtOnce() {
        assertThatThrownBy(() -> column("sale", Sale.class)).hasMessageContaining("column sale cannot hold");
        assertThatThrownBy(() -> column("", String.class)).hasMessageContaining("cannot be empty");
        assertThatThrownBy(() -> column("a", String.class).and(column("a", String.class)))
                .hasMessage("column a is named twice");
    }

    private static <T> Serde<T> serde(Function<T, Long> write, Function<Long, T> read) {
        return Serdes.serdeFrom(
                (topic, value) ->
                        value == null ? null : write.apply(value).toString().getBytes(StandardCharsets.UTF_8),
                (topic, bytes) ->
                        bytes == null ? null : read.apply(Long.valueOf(new String(bytes, StandardCharsets.UTF_8))));
    }

    private TopologyTestDriver driver() {
        var settings = new Properties();
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        return new TopologyTestDriver(builder.build(), settings);
    }

    private void execute(String sql) throws SQLException {
        try (Connection connection = sqlite.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private List<String> query(String sql) throws SQLException {
        try (Connection connection = sqlite.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            List<String> all = new ArrayList<>();
            while (rows.next()) {
                all.add(rows.getString(1));
            }
            return all;
        }
    }
}
