package io.streamwright.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicWriter;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.testing.SchemaIds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A released build has loaded the price of tea into a global table, whose keys have a schema id that depends on the serde's topic. */
final class ReleasedGlobalTableTest {
    private static final Serde<String> TEXT = Serdes.String();

    private final SchemaIds registry = new SchemaIds();
    private String address;

    @ParameterizedTest
    @CsvSource({
        "d1334c59, shop-price-list-changelog-key",
        "c84da666, prices-key",
        "049d7639, prices-key",
        "1daf23ee, prices-key"
    })
    void localStateIsKept_rowsAreFoundUnderTheirSubject(String release, String subject, @TempDir Path directory)
            throws Exception {
        unzip(release, directory);

        orderTea(1);
        orderTea(2);

        assertThat(registry.subjects()).containsExactly(subject + " article");
    }

    @Test
    void localStateIsDeleted_serdeGetsTheSourceTopicFromThenOn(@TempDir Path directory) throws Exception {
        unzip("d1334c59", directory);
        try (StreamsApp app = app(address, articlesIn(registry))) {
            app.cleanUp();
        }

        orderTea(1);
        orderTea(2);

        assertThat(registry.subjects()).containsExactly("prices-key article");
    }

    static void writeArchive(Path directory) throws InterruptedException {
        String address = "embedded:" + directory.resolve("global");
        Serde<String> articles = articlesIn(new SchemaIds());
        Release.createLog(address, 1, List.of("orders", "prices", "bills"));
        try (var prices = TopicWriter.open(address, "prices", articles.serializer(), TEXT.serializer())) {
            prices.write("tea", "3", 0);
        }
        try (StreamsApp app = app(address, articles)) {
            app.start();
            assertThat(app.awaitCaughtUp(Duration.ofMinutes(1))).isTrue();
        }
    }

    private void unzip(String release, Path directory) throws IOException {
        Release.unzip("state-" + release + "-global.zip", directory);
        address = "embedded:" + directory.resolve("global");
    }

    private void orderTea(int ordersSoFar) throws InterruptedException {
        try (var orders = TopicWriter.open(address, "orders", TEXT.serializer(), TEXT.serializer())) {
            orders.write("ann", "tea", 0);
        }
        try (StreamsApp app = app(address, articlesIn(registry))) {
            app.start();
            assertThat(app.awaitCaughtUp(Duration.ofMinutes(1))).isTrue();
            assertThat(app.<String, String>routedStore("price-list").get("tea")).isEqualTo("3");
        }
        try (var bills = TopicReader.open(address, "bills", TEXT.deserializer(), TEXT.deserializer())) {
            assertThat(bills.readAll())
                    .extracting(ConsumerRecord::value)
                    .hasSize(ordersSoFar)
                    .containsOnly("tea3");
        }
    }

    private static Serde<String> articlesIn(SchemaIds registry) {
        return registry.serde(TEXT, "article", SchemaIds.Style.BY_TOPIC, true);
    }

    private static StreamsApp app(String address, Serde<String> articles) {
        var builder = new StreamsBuilder();
        builder.stream("orders", Consumed.with(TEXT, TEXT))
                .join(
                        builder.globalTable("prices", Consumed.with(articles, TEXT), Materialized.as("price-list")),
                        (customer, article) -> article,
                        String::concat)
                .to("bills", Produced.with(TEXT, TEXT));
        return new StreamsApp(
                builder.build(), new StreamsConfig(Map.of("application.id", "shop", "bootstrap.servers", address)));
    }
}
