package io.streamwright.savepoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.json.JsonSerde;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.kstream.ValueMapper;
import io.streamwright.log.client.LogProviders;
import io.streamwright.processor.api.Record;
import io.streamwright.replay.DeadLetterQueue;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.StartingPoint;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.runtime.SummingApp;
import io.streamwright.testing.InMemorySink;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The second year of one application, which moves from the embedded log to Kafka. */
@Tag("broker")
@LongRuns.Only
final class SavepointOnKafkaTest {
    private static final int PARTITIONS = 128;
    private static final int KEYS = 1_000;
    private static final SavedStore<String, Total> TOTALS =
            new SavedStore<>("totals", Serdes.String(), new JsonSerde<>(Total.class));

    private final String id = "savepoint-" + UUID.randomUUID();
    private final String input = id + ".in";
    private final InMemorySink<String, Long> database = new InMemorySink<>();

    record Total(long cents) {}

    record Renamed(long totalCents) {}

    @Test
    void stateIsMovedConvertedAndGivenItsDeadLetters_totalsAndSinkAreExact(@TempDir Path directory)
            throws InterruptedException {
        Savepoint moved;
        try (var embedded = new AppHarness(directory.resolve("embedded"))) {
            embedded.createTopic(input, PARTITIONS);
            embedded.createTopic(id + ".dead", 1);
            pay(embedded, "500");
            run(embedded, sum(Total.class, Total::new, Total::cents, Long::parseLong));
            moved = Savepoints.of(settings(embedded)).create(directory.resolve("moved"));
        }
        try (var kafka = new AppHarness(
                directory.resolve("kafka"),
                LogProviders.installed(),
                KafkaBroker.shared().address())) {
            kafka.createTopic(id + ".dead", 1);
            Savepoints savepoints = Savepoints.of(settings(kafka));
            savepoints.restore(moved, RestoreOptions.defaults().startingAt(StartingPoint.earliest()));
            pay(kafka, "20");
            pay(kafka, "3c");
            run(kafka, sum(Total.class, Total::new, Total::cents, Long::parseLong));

            Topology fixed = sum(
                    Renamed.class, Renamed::new, Renamed::totalCents, text -> Long.parseLong(text.replace("c", "")));
            assertThatThrownBy(() -> run(kafka, fixed)).hasMessageContaining("field cents");
            try (SavepointEdit edit =
                    savepoints.create(directory.resolve("before")).edit(directory.resolve("after"))) {
                edit.transform(
                        TOTALS,
                        new JsonSerde<>(Renamed.class),
                        row -> new Renamed(row.value().cents()));
                savepoints.restore(edit.commit(), RestoreOptions.defaults().overwriting());
            }
            assertThat(DeadLetterQueue.of(settings(kafka)).replay(any -> true)).isEqualTo(KEYS);
            assertThat(DeadLetterQueue.of(settings(kafka)).replay(any -> true)).isZero();
            run(kafka, fixed);
        }

        assertThat(totalsOfEachKey()).hasSize(KEYS).containsOnly(List.of(500L, 520L, 523L));
    }

    @Test
    void editIsForwarded_sinkGetsEachUpdateOnceBeforeFurtherInput(@TempDir Path directory) throws InterruptedException {
        try (var kafka = new AppHarness(
                directory.resolve("state"),
                LogProviders.installed(),
                KafkaBroker.shared().address())) {
            kafka.createTopic(input, 3);
            kafka.createTopic(id + ".dead", 1);
            Topology topology = sum(Total.class, Total::new, Total::cents, Long::parseLong);
            pay(kafka, "1000");
            run(kafka, topology);
            Savepoints savepoints = Savepoints.of(settings(kafka));
            try (SavepointEdit edit =
                    savepoints.create(directory.resolve("before")).edit(directory.resolve("after"))) {
                edit.forwarding(true).transform(TOTALS, TOTALS.valueSerde(), row -> new Total(900));
                savepoints.restore(edit.commit(), RestoreOptions.defaults().overwriting());
            }
            pay(kafka, "1");
            run(kafka, topology);
            run(kafka, topology);
        }

        assertThat(totalsOfEachKey()).hasSize(KEYS).containsOnly(List.of(1000L, 900L, 901L));
    }

    @Test
    void historyIsDeletedAfterAReset_replayIsRefused(@TempDir Path directory) throws InterruptedException {
        try (var kafka = new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address())) {
            kafka.createTopic(input, PARTITIONS);
            kafka.createTopic(id + ".dead", 1);
            var app = new SummingApp(kafka, id, input, id + ".dead", false);
            pay(kafka, "100");
            app.run();
            assertThat(app.queue().countReplayable(any -> true)).isEqualTo(KEYS);

            ApplicationReset.of(app.settings)
                    .readingAllInputs(StartingPoint.earliest())
                    .run();
            kafka.log().topics().delete(DeploymentTopic.nameFor(id));
            app.isFixed = true;
            app.run();

            assertThatThrownBy(app::replay).hasMessageContainingAll("failed before topic", "--accept lost-history");
        }
    }

    private Collection<List<Long>> totalsOfEachKey() {
        return database.records().stream()
                .collect(Collectors.groupingBy(Record::key, Collectors.mapping(Record::value, Collectors.toList())))
                .values();
    }

    private void pay(AppHarness log, String amount) {
        log.write(
                input,
                IntStream.range(0, KEYS)
                        .boxed()
                        .flatMap(key -> Stream.of("k" + key, amount))
                        .toArray(String[]::new));
    }

    private <T> Topology sum(
            Class<T> type, LongFunction<T> make, ToLongFunction<T> cents, ValueMapper<String, Long> parser) {
        var builder = new StreamsBuilder();
        builder.<String, String>stream(input)
                .mapValues(parser)
                .groupByKey()
                .aggregate(
                        () -> make.apply(0),
                        (key, paid, total) -> make.apply(cents.applyAsLong(total) + paid),
                        Materialized.as("totals", Serdes.String(), new JsonSerde<>(type)))
                .toStream()
                .mapValues(cents::applyAsLong)
                .writeTo("db", database, Repartitioned.with(Serdes.String(), Serdes.Long()));
        return builder.build();
    }

    private Properties settings(AppHarness log) {
        return log.settings(
                "application.id",
                id,
                "errors.dead.letter.queue.topic.name",
                id + ".dead",
                "processing.exception.handler",
                LogAndContinueProcessingExceptionHandler.class.getName());
    }

    private void run(AppHarness log, Topology topology) throws InterruptedException {
        try (StreamsApp app = log.app(topology, settings(log))) {
            app.start();
            assertThat(app.awaitCaughtUp(Duration.ofMinutes(3)))
                    .as(() -> "caught up: " + app.failure())
                    .isTrue();
        }
    }
}
