package io.streamwright.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsBuilder;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.savepoint.Rescaling;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An application moves from Kafka Streams to this library and back, with the results of an uninterrupted run. The build generates package
 * {@code after} from {@code before}, by changing only the imports.
 */
@Tag("broker")
final class MigrationTest {
    private static final int PARTITIONS = 2;
    private static final long LEG_MS = 60_000;
    /** Brokers drop what is older than the retention of a changelog, by their own clock. */
    private static final long START_MS = System.currentTimeMillis() / LEG_MS * LEG_MS - 10 * LEG_MS;

    /** An order of the input topics in which the joins have the same results as in timestamp order. */
    private static final List<String> FEEDING_ORDER = List.of("names", "purchases", "payments", "orders", "cities");

    @TempDir(factory = InMemoryTempDir.class)
    private Path directory;

    private final KafkaBroker broker = KafkaBroker.shared();
    private final EngineLog log = LogProviders.open(broker.address(), Map.of());
    private KafkaProducer<String, String> producer;

    @BeforeEach
    void openProducer() {
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.address()), new StringSerializer(), new StringSerializer());
    }

    @AfterEach
    void closeClients() {
        producer.close();
        log.close();
    }

    private Properties settings(String id) {
        Properties settings = new Properties();
        settings.put("application.id", id);
        settings.put("bootstrap.servers", broker.address());
        settings.put("state.dir", directory.toString());
        settings.put("commit.interval.ms", "100");
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("__emit.interval.ms.kstreams.outer.join.spurious.results.fix__", 0L);
        settings.put("__emit.interval.ms.kstreams.windowed.aggregation__", 0L);
        return settings;
    }

    /** Returns the last value of each key. */
    private Map<String, String> table(String topic) {
        Map<String, String> table = new TreeMap<>();
        try (TopicReader<String, String> reader =
                TopicReader.open(log, topic, new StringDeserializer(), new StringDeserializer())) {
            reader.readAll().forEach(record -> {
                if (record.value() == null) {
                    table.remove(record.key());
                } else {
                    table.put(record.key(), record.value());
                }
            });
        }
        return table;
    }

    /** Returns all records, whatever their order. */
    private List<String> events(String topic) {
        List<String> events = new ArrayList<>();
        try (TopicReader<String, String> reader =
                TopicReader.open(log, topic, new StringDeserializer(), new StringDeserializer())) {
            reader.readAll().forEach(record -> events.add(record.key() + "=" + record.value()));
        }
        Collections.sort(events);
        return events;
    }

    static List<Application> applications() {
        return List.of(
                new Application(
                        "shop",
                        io.streamwright.migration.before.Shop::addTo,
                        io.streamwright.migration.after.Shop::addTo,
                        Set.of("purchases", "names", "cities"),
                        Set.of("by-article", "by-time", "homes"),
                        Set.of()),
                new Application(
                        "till",
                        io.streamwright.migration.before.Till::addTo,
                        io.streamwright.migration.after.Till::addTo,
                        Set.of("purchases", "payments", "names", "orders", "cities"),
                        Set.of("visits", "sent", "checksums"),
                        Set.of("turnover", "turnover-at-close", "paid", "bought")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("applications")
    void resultsAreThoseOfAnUninterruptedRun(Application application) throws Exception {
        moveThereAndBack(application, application.name + "-", Map.of(), moving -> {});
    }

    @LongRuns.Only
    @Test
    void streamsGroupProtocol_resultsAreThoseOfAnUninterruptedRun() throws Exception {
        moveThereAndBack(applications().get(0), "protocol-", Map.of("group.protocol", "streams"), moving -> {});
    }

    @LongRuns.Only
    @Test
    void streamsGroupProtocol_resetIsRefusedWhileKafkaStreamsRuns() throws Exception {
        MovingApp app = app(applications().get(0), "protocol-reset-");
        app.settings().put("group.protocol", "streams");
        writeLeg(app, app.inputs(), 0, false);

        try (KafkaStreams streams = app.startBefore("at_least_once")) {
            app.awaitCommitted();
            Set<String> topics = Set.copyOf(log.topics().names());

            assertThatThrownBy(() -> ApplicationReset.of(app.settings()).run())
                    .hasMessageContaining("has running members that are not Streamwright instances");

            assertThat(log.topics().names()).containsAll(topics);
            assertThat(streams.state().isRunningOrRebalancing()).isTrue();
        }
    }

    @LongRuns.Only
    @ParameterizedTest(name = "{0}")
    @MethodSource("applications")
    void rescaledBeforeItMovesBack_kafkaStreamsContinues(Application application) throws Exception {
        moveThereAndBack(application, "rescaled-" + application.name + "-", Map.of(), moving -> {
            assertThat(Savepoints.of(moving.settings()).rescale(Rescaling.to(PARTITIONS + 1), directory))
                    .isNotEmpty();
            // Kafka Streams would not notice that its local state is of former changelogs.
            moving.settings().put("state.dir", directory.resolve("empty").toString());
            producer.close();
            openProducer();
        });
    }

    private void moveThereAndBack(
            Application application, String topics, Map<String, String> settings, Consumer<MovingApp> beforeMovingBack)
            throws Exception {
        MovingApp moving = app(application, topics);
        moving.settings().putAll(settings);
        MovingApp staying = app(application, "still-" + topics);

        try (KafkaStreams uninterrupted = staying.startBefore("at_least_once")) {
            for (int leg = 0; leg < 4; leg++) {
                boolean isHere = leg % 2 == 1;
                if (leg == 2) {
                    beforeMovingBack.accept(moving);
                }
                feedLeg(staying, leg, isHere);
                writeLeg(moving, moving.inputs(), leg, isHere);
                if (isHere) {
                    moving.runAfter();
                } else {
                    moving.runBefore(leg == 0 ? "at_least_once" : "exactly_once_v2");
                }
            }
            uninterrupted.close();
        }
        SoftAssertions all = new SoftAssertions();
        for (String output : application.tables) {
            all.assertThat(table(moving.topics() + output))
                    .as(output)
                    .isNotEmpty()
                    .isEqualTo(table(staying.topics() + output));
        }
        for (String output : application.events) {
            all.assertThat(events(moving.topics() + output))
                    .as(output)
                    .isNotEmpty()
                    .containsExactlyElementsOf(events(staying.topics() + output));
        }
        all.assertAll();
    }

    @Test
    void instancesThatWereClosedAndDidNotLeave_areWaitedFor() throws Exception {
        Application shop = applications().get(0);
        MovingApp app = app(shop, "left-");
        app.settings().put("consumer.session.timeout.ms", 6_000);
        app.settings().put("consumer.heartbeat.interval.ms", 1_000);
        writeLeg(app, app.inputs(), 0, false);
        // given
        try (KafkaStreams streams = app.startBefore("at_least_once")) {
            app.awaitCommitted();
        }
        assertThat(membersOf(app)).isNotEmpty();
        // when
        writeLeg(app, app.inputs(), 1, true);
        app.runAfter();
        // then it has worked, and is not in the way of who comes next
        assertThat(table("left-by-article"))
                .isEqualTo(
                        Map.of("article-0", "9", "article-1", "10", "article-2", "3", "article-3", "2", "late", "18"));
        assertThat(membersOf(app)).isEmpty();
    }

    private Collection<MemberDescription> membersOf(MovingApp app) throws Exception {
        String group = app.settings().getProperty("application.id");
        try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", broker.address()))) {
            return admin.describeConsumerGroups(Set.of(group))
                    .describedGroups()
                    .get(group)
                    .get()
                    .members();
        }
    }

    private MovingApp app(Application application, String topics) {
        Stream.of(application.inputs, application.tables, application.events)
                .flatMap(Set::stream)
                .forEach(name -> log.topics().create(new TopicSpec(topics + name, PARTITIONS, Map.of())));
        return new MovingApp(
                log, settings(topics + "app"), topics, application.inputs, application.before, application.after);
    }

    /**
     * Writes a leg for a running application, and waits after each topic until it is processed. Kafka Streams takes a
     * partition whose last fetch was empty to be idle, so topics written together are processed in any order.
     */
    private void feedLeg(MovingApp app, int leg, boolean isHere) throws Exception {
        for (String topic : FEEDING_ORDER) {
            if (app.inputs().contains(topic)) {
                writeLeg(app, Set.of(topic), leg, isHere);
                app.awaitCommitted();
            }
        }
    }

    private void writeLeg(MovingApp app, Set<String> topics, int leg, boolean isHere) throws Exception {
        List<Future<?>> sent = leg(leg, isHere).stream()
                .filter(input -> topics.contains(input.topic()))
                .<Future<?>>map(input -> producer.send(new ProducerRecord<>(
                        app.topics() + input.topic(), null, input.timestampMs(), input.key(), input.value())))
                .toList();
        for (Future<?> record : sent) {
            record.get();
        }
    }

    private static List<Input> leg(int leg, boolean isHere) {
        List<Input> inputs = new ArrayList<>();
        long nowMs = START_MS + leg * LEG_MS + 5_000;
        for (int number = 0; number < 6; number++) {
            String customer = "customer-" + number;
            if (isHere) {
                // Kafka Streams does not know after a restart that this is late
                inputs.add(new Input("purchases", customer, "late", nowMs - LEG_MS - 30_000));
            }
            inputs.add(new Input("purchases", customer, "article-" + (number + leg) % 4, nowMs));
            inputs.add(new Input("purchases", customer, "article-" + number % 2, nowMs - 10_000));
            inputs.add(new Input("purchases", customer, "late", nowMs - 40_000));
            if (leg == 0 || number % 3 == leg % 3) {
                inputs.add(new Input("names", customer, "name " + leg, nowMs - 50_000));
            }
            if (number % 2 == leg % 2) {
                inputs.add(new Input("cities", customer, number == leg ? null : "city " + leg, nowMs + 1));
            }
            if (number % 3 == leg % 3) {
                inputs.add(new Input("payments", customer, "card " + leg, nowMs));
            }
            inputs.add(new Input("orders", "order-" + number, "customer-" + (number + leg) % 6, nowMs));
        }
        return inputs;
    }

    private record Input(String topic, String key, String value, long timestampMs) {}

    /**
     * A topology written for both libraries.
     *
     * @param tables outputs of which the last value of each key counts
     * @param events outputs of which each record counts
     */
    record Application(
            String name,
            BiConsumer<org.apache.kafka.streams.StreamsBuilder, String> before,
            BiConsumer<StreamsBuilder, String> after,
            Set<String> inputs,
            Set<String> tables,
            Set<String> events) {
        @Override
        public String toString() {
            return name;
        }
    }
}
