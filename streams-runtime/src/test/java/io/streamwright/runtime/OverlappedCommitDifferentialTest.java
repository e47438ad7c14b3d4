package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.testing.Fault;
import io.streamwright.testing.FaultBuilder;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Overlaps every commit and fails most of them. The output must equal that of Kafka Streams without faults, and with
 * caching on, the final counts must equal a sequential model.
 */
@Tag("slow")
class OverlappedCommitDifferentialTest {
    private static final Duration WINDOW = Duration.ofSeconds(40);
    private static final Duration GRACE = Duration.ofSeconds(10);
    private static final List<String> OUTPUTS = List.of("counts", "windows", "sessions", "joined");

    private final FaultyLog faults = new FaultyLog();
    private final List<ProducerRecord<String, String>> written = new ArrayList<>();

    private AppHarness harness;
    private long timeMs = 100_000;

    private enum Outcome {
        COMMITTED,
        RETRIED,
        ABORTED,
        FENCED,
        RESPONSE_LOST,
        NEXT_TRANSACTION_ABORTED
    }

    @BeforeEach
    void openLog(@TempDir(factory = InMemoryTempDir.class) Path directory) {
        harness = new AppHarness(directory);
        harness.createTopic("in", 1);
        OUTPUTS.forEach(topic -> harness.createTopic(topic, 1));
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @ParameterizedTest(name = "seed={0}")
    @ValueSource(longs = {1, 2, 3})
    void output_equalsThatOfKafkaStreams(long seed) {
        String stateMemory = seed % 2 == 0 ? "4000" : "4000000";
        runWithFaults(
                new Random(seed),
                harness.settings("statestore.cache.max.bytes", "0", "state.memory.max.bytes", stateMemory));

        Properties settings = harness.settings(
                "application.id", "oracle", "bootstrap.servers", "unused:9092", "statestore.cache.max.bytes", "0");
        settings.put(
                "dsl.store.suppliers.class",
                org.apache.kafka.streams.state.BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        try (var oracle = new org.apache.kafka.streams.TopologyTestDriver(kafkaTopology(), settings)) {
            var input = oracle.createInputTopic("in", new StringSerializer(), new StringSerializer());
            written.forEach(record -> input.pipeInput(record.key(), record.value(), record.timestamp()));
            for (String topic : OUTPUTS) {
                List<String> expected = oracle
                        .createOutputTopic(topic, new StringDeserializer(), new StringDeserializer())
                        .readRecordsToList()
                        .stream()
                        .map(record -> record.key() + "=" + record.value() + "@" + record.timestamp())
                        .toList();
                assertThat(harness.read(topic)).as(topic).isNotEmpty().containsExactlyElementsOf(expected);
            }
        }
    }

    @ParameterizedTest(name = "seed={0}")
    @ValueSource(longs = {4, 5})
    void cachedCounts_equalASequentialModel(long seed) {
        runWithFaults(new Random(seed), harness.settings());

        Map<String, Long> model = new HashMap<>();
        written.forEach(record -> model.merge(record.key(), 1L, Long::sum));
        Map<String, Long> counts = new HashMap<>();
        for (ConsumerRecord<String, String> update : harness.read("counts", new StringDeserializer())) {
            long count = Long.parseLong(update.value());
            assertThat(count).isGreaterThan(counts.getOrDefault(update.key(), 0L));
            counts.put(update.key(), count);
        }
        assertThat(counts).isEqualTo(model);
    }

    private void runWithFaults(Random random, Properties settings) {
        List<Outcome> outcomes = new ArrayList<>();
        Collections.nCopies(4, List.of(Outcome.values())).forEach(outcomes::addAll);
        Collections.shuffle(outcomes, random);
        try (var app = new ManualCommitApp(topology(), settings, faults.wrap(harness.log()))) {
            for (Outcome outcome : outcomes) {
                write(random);
                app.processAndStartCommit();
                long expected = app.processed() + write(random);
                app.run();
                assertThat(app.processed()).as("processed during the commit").isEqualTo(expected);

                Fault fault = arm(outcome);
                app.finish();

                assertThat(fault.fired()).isEqualTo(1);
                assertThat(app.stepped().takeFailure()).isEmpty();
            }
        }
    }

    private Fault arm(Outcome outcome) {
        FaultBuilder commit = faults.at(LogCall.COMMIT);
        return switch (outcome) {
            case COMMITTED -> commit.watch();
            case RETRIED -> commit.fail(TimeoutException::new);
            case ABORTED -> commit.fail(() -> new TransactionAbortableException("injected"));
            case FENCED -> commit.fail(() -> new ProducerFencedException("injected"));
            case RESPONSE_LOST -> commit.afterItTookEffect().fail(TimeoutException::new);
            case NEXT_TRANSACTION_ABORTED -> commit.skip(1).fail(() -> new TransactionAbortableException("injected"));
        };
    }

    /** Writes a batch, often long enough for the windows of the batch before to expire, and returns its size. */
    private int write(Random random) {
        List<ProducerRecord<String, String>> batch = new ArrayList<>();
        for (int left = 1 + random.nextInt(60); left > 0; left--) {
            timeMs += random.nextInt(8_000);
            batch.add(new ProducerRecord<>(
                    "in",
                    0,
                    timeMs - random.nextInt(5_000),
                    "key" + random.nextInt(4),
                    (random.nextBoolean() ? "L" : "R") + left));
        }
        harness.write("in", batch);
        written.addAll(batch);
        return batch.size();
    }

    private static Topology topology() {
        var builder = new StreamsBuilder();
        var input = builder.stream("in", Consumed.with(Serdes.String(), Serdes.String()));
        var grouped = input.groupByKey();
        grouped.count().toStream().mapValues(count -> count.toString()).to("counts");
        grouped.windowedBy(TimeWindows.ofSizeAndGrace(WINDOW, GRACE))
                .reduce(String::concat)
                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                .toStream((key, value) -> key.key() + key.window().start())
                .to("windows");
        grouped.windowedBy(SessionWindows.ofInactivityGapAndGrace(GRACE, WINDOW))
                .reduce(String::concat)
                .toStream((key, value) -> key.key() + key.window().start())
                .to("sessions");
        input.filter((key, value) -> value.startsWith("L"))
                .join(
                        input.filter((key, value) -> value.startsWith("R")),
                        (left, right) -> left + right,
                        JoinWindows.ofTimeDifferenceAndGrace(WINDOW, GRACE))
                .to("joined");
        return builder.build();
    }

    private static org.apache.kafka.streams.Topology kafkaTopology() {
        var builder = new org.apache.kafka.streams.StreamsBuilder();
        var input =
                builder.stream("in", org.apache.kafka.streams.kstream.Consumed.with(Serdes.String(), Serdes.String()));
        var grouped = input.groupByKey();
        grouped.count().toStream().mapValues(count -> count.toString()).to("counts");
        grouped.windowedBy(org.apache.kafka.streams.kstream.TimeWindows.ofSizeAndGrace(WINDOW, GRACE))
                .reduce(String::concat)
                .suppress(org.apache.kafka.streams.kstream.Suppressed.untilWindowCloses(
                        org.apache.kafka.streams.kstream.Suppressed.BufferConfig.unbounded()))
                .toStream((key, value) -> key.key() + key.window().start())
                .to("windows");
        grouped.windowedBy(org.apache.kafka.streams.kstream.SessionWindows.ofInactivityGapAndGrace(GRACE, WINDOW))
                .reduce(String::concat)
                .toStream((key, value) -> key.key() + key.window().start())
                .to("sessions");
        input.filter((key, value) -> value.startsWith("L"))
                .join(
                        input.filter((key, value) -> value.startsWith("R")),
                        (left, right) -> left + right,
                        org.apache.kafka.streams.kstream.JoinWindows.ofTimeDifferenceAndGrace(WINDOW, GRACE))
                .to("joined");
        return builder.build();
    }
}
