package io.streamwright.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.cli.Streamwright;
import io.streamwright.cli.launch.StandardStreams;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicSpec;
import io.streamwright.runtime.StreamsApp;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * A shop under load switches twice with the commands of docs/change/shadows.md, and takes a backup and clears up after
 * each switch.
 */
@Tag("broker")
@EnabledIfSystemProperty(named = "two.switches", matches = "true", disabledReason = "the step shadow of the long run")
final class TwoSwitchesOnKafkaTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int CUSTOMERS = 1_000;
    private static final int ORDERS_PER_BATCH = 50;

    private final KafkaBroker broker = KafkaBroker.start(Map.of());
    private final LogClient log = Logs.open(broker.address(), Map.of());
    private final ScheduledExecutorService producer = Executors.newSingleThreadScheduledExecutor();
    private final Map<String, StreamsApp> instances = new HashMap<>();
    private final AtomicInteger orders = new AtomicInteger();

    @TempDir
    Path directory;

    @AfterEach
    void close() {
        try (broker;
                log) {
            producer.shutdownNow();
            instances.values().forEach(StreamsApp::close);
        }
    }

    @Test
    void twoSwitchesUnderLoad_areExact_andLeaveOnlyTheirRecords() throws IOException, InterruptedException {
        List.of("orders", "receipts", "totals")
                .forEach(topic -> log.topics().create(new TopicSpec(topic, 2, Map.of())));
        try (var writer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", broker.address()),
                new StringSerializer(),
                new StringSerializer())) {
            Future<?> load = producer.scheduleWithFixedDelay(
                    () -> order(writer, ORDERS_PER_BATCH), 0, 100, TimeUnit.MILLISECONDS);
            start("shop", Map.of());
            start("shop-v2", Map.of("shadow.of", "shop"));
            start("shop-trial", Map.of("shadow.of", "shop"));
            switchOver("shop", "shop-v2");
            assertThat(run("shop-trial", Set.of(2), "compare")).contains("shop-v2 has its outputs");
            instances.remove("shop-trial").close();
            run("shop-trial", Set.of(0), "clear-up");
            // Otherwise it could take a producer five minutes to make the brokers create a deleted copy again.
            start("shop-v3", Map.of("shadow.of", "shop-v2", "producer.metadata.max.age.ms", "1000"));
            switchOver("shop-v2", "shop-v3");
            await().during(Duration.ofSeconds(5)).atMost(TIMEOUT).untilAsserted(this::assertNothingIsLeft);
            assertThat(load).isNotDone();
            producer.shutdown();
            assertThat(producer.awaitTermination(1, TimeUnit.MINUTES)).isTrue();

            assertTotals();
            assertThat(consume("receipts")
                            .map(record -> Integer.valueOf(record.get(0)))
                            .sorted()
                            .toList())
                    .isEqualTo(IntStream.range(0, orders.get()).boxed().toList());

            instances.remove("shop-v3").close();
            run("shop-v3", Set.of(0), "savepoint", "restore", backupOf("shop-v3"), "--overwrite");
            order(writer, CUSTOMERS); // each total is then computed from the restored state
            start("shop-v3", Map.of());
            assertTotals();
            assertNothingIsLeft();
            System.out.println("the outputs are exact for " + orders + " orders");
        }
    }

    private void order(KafkaProducer<String, String> writer, int count) {
        for (int index = 0; index < count; index++) {
            int order = orders.getAndIncrement();
            var _ = writer.send(new ProducerRecord<>("orders", Integer.toString(order), customerOf(order)));
        }
        writer.flush();
    }

    private static String customerOf(int order) {
        return "customer-" + order % CUSTOMERS;
    }

    private void start(String id, Map<String, String> more) throws IOException {
        Properties settings = new Properties();
        settings.putAll(Map.of(
                "application.id",
                id,
                "bootstrap.servers",
                broker.address(),
                "state.dir",
                directory.resolve("state").toString()));
        settings.putAll(more);
        try (OutputStream file = Files.newOutputStream(settingsOf(id))) {
            settings.store(file, null);
        }
        var builder = new StreamsBuilder();
        Serde<String> text = Serdes.String();
        KStream<String, String> ordered = builder.stream("orders", Consumed.with(text, text));
        ordered.to("receipts", Produced.with(text, text));
        ordered.groupBy((order, customer) -> customer, Grouped.with("customers", text, text))
                .count(Materialized.as("counts"))
                .mapValues(count -> count.toString())
                .toStream()
                .to("totals", Produced.with(text, text));
        var app = new StreamsApp(builder.build(), new StreamsConfig(settings));
        instances.put(id, app);
        app.start();
    }

    private void switchOver(String original, String shadow) {
        run(shadow, Set.of(0, 4), "compare", "--events", "receipts"); // busy keys may be undecided
        run(shadow, Set.of(0), "switch", "--dry-run");
        run(shadow, Set.of(0), "switch");
        assertThat(run(original, Set.of(2), "savepoint", "create", backupOf("by-mistake")))
                .contains(shadow + " has its outputs");
        assertThat(run(shadow, Set.of(2), "clear-up")).contains("still runs");
        instances.remove(original).close();
        run(shadow, Set.of(0), "savepoint", "create", backupOf(shadow));
        run(shadow, Set.of(0), "clear-up", "--dry-run");
        run(shadow, Set.of(0), "clear-up");
        assertThat(run(shadow, Set.of(0), "clear-up")).doesNotContain("delete");
        run(shadow, Set.of(0), "check");
        List.of("check", "lag")
                .forEach(
                        command -> assertThat(run(original, Set.of(2), command)).contains(shadow + " has its outputs"));
    }

    private void assertNothingIsLeft() {
        assertThat(log.topics().names())
                .noneMatch(topic -> topic.endsWith("-copy"))
                .filteredOn(topic -> topic.startsWith("shop-") && !topic.startsWith("shop-v3-"))
                .containsExactlyInAnyOrder(
                        "shop-streamwright-deployment-changelog", "shop-v2-streamwright-deployment-changelog");
        assertThat(log.topics().groupIds())
                .filteredOn(group -> group.startsWith("shop"))
                .containsExactly("shop-v3");
    }

    private void assertTotals() throws InterruptedException {
        assertThat(instances.get("shop-v3").awaitCaughtUp(TIMEOUT)).isTrue();
        Map<String, Long> totals = new HashMap<>();
        consume("totals").forEach(record -> totals.put(record.get(0), Long.valueOf(record.get(1))));
        assertThat(totals)
                .isEqualTo(IntStream.range(0, orders.get())
                        .boxed()
                        .collect(Collectors.groupingBy(TwoSwitchesOnKafkaTest::customerOf, Collectors.counting())));
    }

    /** Returns the key and value of each record. */
    private Stream<List<String>> consume(String topic) {
        return run("shop-v3", Set.of(0), "consume", topic)
                .lines()
                .filter(line -> line.contains("\t"))
                .map(line -> List.of(line.split("\t", 2)));
    }

    private String run(String id, Set<Integer> exitCodes, String... command) {
        var out = new ByteArrayOutputStream();
        var printed = new PrintStream(out, true, UTF_8);
        int exitCode = Streamwright.run(
                new StandardStreams(InputStream.nullInputStream(), printed, printed),
                Stream.concat(
                                Stream.of(command),
                                Stream.of("--config-file", settingsOf(id).toString()))
                        .toArray(String[]::new));
        System.out.println(id + ": " + String.join(" ", command));
        out.toString(UTF_8).lines().limit(15).forEach(line -> System.out.println("  " + line));
        assertThat(exitCode).as(out.toString(UTF_8)).isIn(exitCodes);
        return out.toString(UTF_8);
    }

    private Path settingsOf(String id) {
        return directory.resolve(id + ".properties");
    }

    private String backupOf(String id) {
        return directory.resolve("backups").resolve(id).toString();
    }
}
