package io.streamwright.harness.chaos;

import static io.streamwright.jdbc.Columns.column;

import com.google.common.base.Splitter;
import com.zaxxer.hikari.HikariDataSource;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.examples.ledger.LedgerJob;
import io.streamwright.jdbc.Database;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.KStream;
import io.streamwright.runtime.StreamsApp;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;

/** An instance that splits orders into items, has each priced and then charged, and writes orders and lines to a database. */
final class Shop {
    static final String ORDERS = "shop-orders";

    /** Lines have no unique key, so that a repeated write shows. */
    static final List<String> TABLES = List.of(
            "CREATE TABLE shop_orders (id VARCHAR(20) PRIMARY KEY, items VARCHAR(100) NOT NULL)",
            "CREATE TABLE shop_lines (order_id VARCHAR(20) NOT NULL, item VARCHAR(50) NOT NULL, charge TEXT NOT NULL,"
                    + " FOREIGN KEY (order_id) REFERENCES shop_orders (id))");

    private static final int CONCURRENCY = 16;

    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
    private final URI services;

    private Shop(URI services) {
        this.services = services;
    }

    /** Runs until it is killed. The arguments are the address of the {@link ShopServices}, and settings as name=value. */
    public static void main(String[] arguments) {
        var settings = new Properties();
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, "shop");
        settings.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        settings.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        Stream.of(arguments)
                .skip(1)
                .map(setting -> setting.split("=", 2))
                .forEach(parts -> settings.put(parts[0], parts[1]));
        try (var pool = new HikariDataSource()) {
            pool.setJdbcUrl(System.getenv(LedgerJob.DATABASE_VARIABLE));
            pool.setMaximumPoolSize(4);
            new StreamsApp(new Shop(URI.create(arguments[0])).topology(Database.of(pool)), settings).runUntilShutdown();
        }
    }

    private Topology topology(Database database) {
        var builder = new StreamsBuilder();
        KStream<String, String> orders = builder.stream(ORDERS);
        orders.writeTo(
                "orders", database.table("shop_orders", column("id", String.class), column("items", String.class)));
        orders.flatMapValues(items -> Splitter.on(',').split(items))
                .mapValuesAsync(
                        (order, item) -> post(request("price"), item),
                        Async.<String, String>as("price").withConcurrency(CONCURRENCY))
                .mapValuesAsync(
                        (order, item, call) -> post(
                                        request("charge").header(ShopServices.KEY_HEADER, call.idempotencyKey()),
                                        order + " " + item)
                                .thenApply(receipt -> item + " " + receipt),
                        Async.<String, String>as("charge").withConcurrency(CONCURRENCY))
                .writeTo("lines", database.statement("INSERT INTO shop_lines VALUES (?, ?, ?)", (row, order, line) -> {
                    String[] itemAndReceipt = line.split(" ", 2);
                    row.setString(1, order);
                    row.setString(2, itemAndReceipt[0]);
                    row.setString(3, itemAndReceipt[1]);
                }));
        return builder.build();
    }

    private HttpRequest.Builder request(String service) {
        return HttpRequest.newBuilder(services.resolve(service));
    }

    private CompletableFuture<String> post(HttpRequest.Builder request, String body) {
        return client.sendAsync(
                        request.POST(HttpRequest.BodyPublishers.ofString(body)).build(),
                        HttpResponse.BodyHandlers.ofString())
                .thenApply(HttpResponse::body);
    }
}
