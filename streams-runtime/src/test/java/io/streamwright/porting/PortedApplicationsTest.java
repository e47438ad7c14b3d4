package io.streamwright.porting;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.Topology;
import io.streamwright.testing.LongRuns;
import io.streamwright.testing.TestRecord;
import io.streamwright.testing.TopologyTestDriver;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Kafka Streams applications run here with only their imports changed, and write the same records. */
@Tag("slow")
final class PortedApplicationsTest {
    private static final int RECORDS = 400;
    private static final long SEED = LongRuns.seed(7);

    @TempDir
    private Path directory;

    static List<Application> applications() {
        return List.of(
                new Application(
                        "OrderFulfilment",
                        io.streamwright.porting.before.OrderFulfilment::topology,
                        io.streamwright.porting.after.OrderFulfilment::topology,
                        List.of("complaints", "warehouse", "warehouse-express", "turnover"),
                        random -> switch (random.nextInt(6)) {
                            case 0 ->
                                Application.record(
                                        "products", "p" + random.nextInt(4), "name:" + (1 + random.nextInt(9)));
                            case 1 ->
                                Application.record(
                                        "customers",
                                        "c" + random.nextInt(4),
                                        "Ann:" + List.of("Express", "Normal").get(random.nextInt(2)));
                            default ->
                                Application.record(
                                        "orders",
                                        "o" + random.nextInt(200),
                                        List.of(
                                                        "p" + random.nextInt(5) + ":" + random.nextInt(9) + ":c"
                                                                + random.nextInt(5),
                                                        "?",
                                                        " ")
                                                .get(Math.max(0, random.nextInt(12) - 9)));
                        }),
                new Application(
                        "PageVisits",
                        io.streamwright.porting.before.PageVisits::topology,
                        io.streamwright.porting.after.PageVisits::topology,
                        List.of("visits", "bursts", "popular", "profiles"),
                        random -> random.nextInt(8) == 0
                                ? Application.record(
                                        "purchases", "v" + random.nextInt(4), Integer.toString(random.nextInt(90)))
                                : Application.record(
                                        "views", "v" + random.nextInt(4), "TIME page" + random.nextInt(3))),
                new Application(
                        "BranchAccounts",
                        io.streamwright.porting.before.BranchAccounts::topology,
                        io.streamwright.porting.after.BranchAccounts::topology,
                        List.of("lapsed", "statements", "branch-sums"),
                        random -> switch (random.nextInt(8)) {
                            case 0 ->
                                Application.record("branches", "b" + random.nextInt(3), "branch " + random.nextInt(9));
                            case 1 ->
                                Application.record(
                                        "accounts", "a" + random.nextInt(6), "b" + random.nextInt(3) + ":Ann");
                            case 2, 3, 4 ->
                                Application.record(
                                        "authorizations", "n" + random.nextInt(60), "a" + random.nextInt(6) + ":7");
                            default ->
                                Application.record(
                                        "settlements",
                                        "n" + random.nextInt(60),
                                        "a" + random.nextInt(6) + ":" + random.nextInt(99));
                        }));
    }

    /**
     * An application with its topics and input.
     *
     * @param source the name of its class
     * @param before builds it for Kafka Streams
     * @param after builds it here
     * @param outputs the topics that it writes
     * @param input makes a record for one of those that it reads
     */
    record Application(
            String source,
            Supplier<org.apache.kafka.streams.Topology> before,
            Supplier<Topology> after,
            List<String> outputs,
            Function<Random, ProducerRecord<String, String>> input) {

        @Override
        public String toString() {
            return source;
        }

        private static ProducerRecord<String, String> record(String topic, String key, String value) {
            return new ProducerRecord<>(topic, key, value);
        }

        /** Timestamps increase, except for some late records. */
        List<ProducerRecord<String, String>> records() {
            Random random = new Random(SEED);
            List<ProducerRecord<String, String>> records = new ArrayList<>();
            for (int index = 0; index < RECORDS; index++) {
                long timestamp = index * 1_500L - (random.nextInt(10) == 0 && index > 10 ? random.nextInt(15_000) : 0);
                ProducerRecord<String, String> made = input.apply(random);
                records.add(new ProducerRecord<>(
                        made.topic(),
                        null,
                        timestamp,
                        made.key(),
                        made.value().replace("TIME", Long.toString(timestamp))));
            }
            // In the end time moves on everywhere, so that nothing waits any more.
            for (int index = 1; index <= 4; index++) {
                for (String topic : List.of("authorizations", "settlements")) {
                    if (source.equals("BranchAccounts")) {
                        records.add(new ProducerRecord<>(topic, null, (RECORDS + index * 100) * 1_500L, "end", "a0:0"));
                    }
                }
            }
            return records;
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("applications")
    void portedApplication_isDescribedAsBefore(Application application) {
        assertThat(withoutAddresses(application.after.get().describe()))
                .isEqualTo(withoutAddresses(application.before.get().describe()));
    }

    /** Objects without a text of their own are shown with an address. */
    private static String withoutAddresses(Object description) {
        return description.toString().replaceAll("extractor class: [^)]*", "extractor class");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("applications")
    void portedApplication_writesWhatItWroteBefore(Application application) {
        List<ProducerRecord<String, String>> input = application.records();
        Map<String, List<String>> expected = new TreeMap<>();
        try (org.apache.kafka.streams.TopologyTestDriver driver =
                new org.apache.kafka.streams.TopologyTestDriver(application.before.get(), settings(), Instant.EPOCH)) {
            for (ProducerRecord<String, String> record : input) {
                driver.createInputTopic(record.topic(), new StringSerializer(), new StringSerializer())
                        .pipeInput(new org.apache.kafka.streams.test.TestRecord<>(record));
                for (String topic : application.outputs) {
                    driver.createOutputTopic(topic, new StringDeserializer(), new StringDeserializer())
                            .readRecordsToList()
                            .forEach(out -> note(expected, topic, out.key(), out.value(), out.timestamp()));
                }
            }
        }
        Map<String, List<String>> written = new TreeMap<>();
        try (TopologyTestDriver driver = new TopologyTestDriver(application.after.get(), settings(), Instant.EPOCH)) {
            for (ProducerRecord<String, String> record : input) {
                driver.createInputTopic(record.topic(), new StringSerializer(), new StringSerializer())
                        .pipeInput(new TestRecord<>(record));
                for (String topic : application.outputs) {
                    driver.createOutputTopic(topic, new StringDeserializer(), new StringDeserializer())
                            .readRecordsToList()
                            .forEach(out -> note(written, topic, out.key(), out.value(), out.timestamp()));
                }
            }
        }
        assertThat(expected.keySet()).as("every topic is written").hasSameElementsAs(application.outputs);
        assertThat(written).as("seed %d", SEED).isEqualTo(expected);
    }

    private static void note(Map<String, List<String>> seen, String topic, String key, String value, Long timestamp) {
        seen.computeIfAbsent(topic, name -> new ArrayList<>()).add(key + "=" + value + "@" + timestamp);
    }

    private Properties settings() {
        Properties settings = new Properties();
        settings.setProperty("application.id", "ported");
        settings.setProperty("bootstrap.servers", "unused:1");
        settings.setProperty("state.dir", directory.toString());
        settings.setProperty("statestore.cache.max.bytes", "0");
        settings.setProperty("__emit.interval.ms.kstreams.outer.join.spurious.results.fix__", "0");
        return settings;
    }
}
