package io.streamwright.examples.cdc;

import static io.streamwright.examples.cdc.CdcTopology.CUSTOMERS;
import static io.streamwright.examples.cdc.CdcTopology.ORDERS;
import static io.streamwright.examples.cdc.CdcTopology.PRODUCTS;
import static io.streamwright.examples.cdc.CdcTopology.REVENUE;
import static io.streamwright.examples.cdc.CdcTopology.SALES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Sets;
import io.streamwright.examples.cdc.CdcTopology.Sale;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicSpec;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoints;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two instances on Kafka are saved, restored and rebuilt while the shop changes. A plain consumer then reads the batch results. */
@Tag("broker")
@EnabledIfSystemProperty(named = "replacement.library", matches = ".+", disabledReason = "the step cdc of the long run")
final class CdcChangesOnKafkaTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final int PARTITIONS = 4;

    private final Map<Integer, Process> instances = new HashMap<>();
    private final KafkaBroker broker = KafkaBroker.start(Map.of());
    private final LogClient log = Logs.open(broker.address(), Map.of());

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @AfterEach
    void close() {
        try (broker;
                log) {
            instances.values().forEach(Process::destroyForcibly);
        }
    }

    @ParameterizedTest(name = "replacement jars: {0}")
    @ValueSource(booleans = {false, true})
    void restoreAndRebuildWithAKill_consumerHasTheBatchResults(boolean isReplacement) throws Exception {
        Stream.of(ORDERS, CUSTOMERS, PRODUCTS, SALES, REVENUE)
                .forEach(table -> log.topics()
                        .create(new TopicSpec(table.topic(), PARTITIONS, Map.of("cleanup.policy", "compact"))));
        Savepoints savepoints = Savepoints.of(Map.of("application.id", "cdc", "bootstrap.servers", broker.address()));
        String first = build("first", isReplacement, UnaryOperator.identity());
        String renamed = build("renamed", isReplacement, CdcChangesOnKafkaTest::withRenamedJoin);

        ShopChanges.write(log, 4_000);
        start(0, first);
        start(1, first);
        changeUntil("the first results", () -> !consume(REVENUE).isEmpty());
        var backup = CompletableFuture.supplyAsync(() -> savepoints.create(directory.resolve("backup")));
        changeUntil("the backup", backup::isDone);
        ShopChanges.write(log, 4_000);
        awaitBatchResults();

        for (Process instance : instances.values()) {
            instance.destroy();
            instance.waitFor();
        }
        ShopChanges.write(log, 4_000);
        savepoints.restore(backup.join(), RestoreOptions.defaults().overwriting());

        start(0, renamed);
        start(1, renamed);
        changeUntil("the rebuild", () -> isRebuilding(0) || isRebuilding(1));
        int victim = isRebuilding(0) ? 0 : 1;
        instances.get(victim).destroyForcibly().waitFor();
        assertThat(isRebuilding(victim)).as("killed during the rebuild").isTrue();
        start(victim, renamed);
        ShopChanges.write(log, 500);
        awaitBatchResults();
    }

    /** Also slows the join down, so that the kill meets its rebuild. */
    private static String withRenamedJoin(String source) {
        return source.replace("store(\"sales\"", "store(\"sales-v2\"")
                .replace(
                        "PricedOrder::customerId",
                        "(PricedOrder order) -> { java.util.concurrent.locks.LockSupport.parkNanos(4_000_000); return order.customerId(); }");
    }

    /** Compiles an edited copy of the example, and returns its class path. */
    private String build(String name, boolean isReplacement, UnaryOperator<String> edit) throws IOException {
        Path classes = Files.createDirectory(directory.resolve(name));
        String classPath = String.join(
                File.pathSeparator,
                classes.toString(),
                System.getProperty("replacement.library"),
                System.getProperty("java.class.path"));
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-cp", classPath, "-d", classes.toString()));
        for (String file : List.of("src/main/java/%s/CdcTopology.java", "src/test/java/%s/CdcInstance.java")) {
            Path original =
                    Path.of(file.replace("%s", getClass().getPackageName().replace('.', '/')));
            String source = edit.apply(Files.readString(original));
            if (isReplacement) {
                source = source.replaceAll("(runtime\\.)?StreamsApp", "KafkaStreams")
                        .replace("import io.streamwright.", "import org.apache.kafka.streams.");
            }
            arguments.add(Files.writeString(classes.resolve(original.getFileName()), source)
                    .toString());
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        return classPath;
    }

    private void start(int index, String classPath) throws IOException {
        var command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=info",
                "-cp",
                classPath,
                CdcInstance.class.getName(),
                broker.address(),
                directory.resolve("state" + index).toString());
        instances.put(
                index,
                command.redirectErrorStream(true)
                        .redirectOutput(logOf(index).toFile())
                        .start());
    }

    private Path logOf(int index) {
        return directory.resolve(index + ".log");
    }

    private boolean isRebuilding(int index) throws IOException {
        List<String> lines = Files.readAllLines(logOf(index));
        return lines.stream()
                        .filter(line -> line.contains("from store priced-orders"))
                        .count()
                > lines.stream()
                        .filter(line -> line.contains("rows of store priced-orders were read"))
                        .count();
    }

    private void changeUntil(String event, Callable<Boolean> condition) {
        await(event).atMost(TIMEOUT).pollInterval(Duration.ofMillis(300)).until(() -> {
            ShopChanges.write(log, 50);
            return condition.call();
        });
    }

    /** The results must also stay, since a late correction could spoil them. */
    private void awaitBatchResults() {
        Map<String, Sale> sales = new HashMap<>();
        var customers = consume(CUSTOMERS);
        var products = consume(PRODUCTS);
        consume(ORDERS).forEach((id, order) -> {
            if (customers.containsKey(order.customerId()) && products.containsKey(order.productId())) {
                sales.put(
                        id,
                        new Sale(
                                customers.get(order.customerId()).country(),
                                order.quantity()
                                        * products.get(order.productId()).priceCents()));
            }
        });
        Map<String, Long> revenue =
                sales.values().stream().collect(Collectors.toMap(Sale::country, Sale::cents, Long::sum));
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(2))
                .during(Duration.ofSeconds(10))
                .untilAsserted(() -> {
                    assertThat(Sets.symmetricDifference(consume(SALES).entrySet(), sales.entrySet()))
                            .isEmpty();
                    assertThat(consume(REVENUE)).isEqualTo(revenue);
                });
        System.out.println("a consumer has the batch results: " + sales.size() + " sales");
    }

    private <V> Map<String, V> consume(Table<V> table) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                broker.address(),
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest");
        Map<String, V> rows = new HashMap<>();
        try (var consumer = new KafkaConsumer<>(
                settings, new StringDeserializer(), table.serde().deserializer())) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(number -> new TopicPartition(table.topic(), number))
                    .toList());
            consumer.endOffsets(consumer.assignment()).forEach((partition, end) -> {
                while (consumer.position(partition) < end) {
                    consumer.poll(Duration.ofMillis(100))
                            .forEach(record -> rows.compute(record.key(), (key, old) -> record.value()));
                }
            });
        }
        return rows;
    }
}
