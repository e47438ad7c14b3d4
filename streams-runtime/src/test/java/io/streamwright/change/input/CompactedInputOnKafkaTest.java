package io.streamwright.change.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.simulated.RestrictedLog;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.testing.Warnings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stream of transactions continues after a stop. Its records are a minute old, so that it is behind, but not overdue. */
@Tag("broker")
final class CompactedInputOnKafkaTest {
    private static final AtomicInteger NUMBER = new AtomicInteger();

    private final String id = "cleaned" + NUMBER.incrementAndGet();
    private final String in = id + "-in";
    private long timestamp = System.currentTimeMillis() - 60_000;

    @TempDir
    private Path directory;

    private AppHarness harness;
    private KafkaProducer<String, String> producer;

    @AfterEach
    void close() {
        producer.close();
        harness.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recordWithinATransactionIsCompacted_warns(boolean hidesSettings) throws InterruptedException {
        createInputAndRun("compact");
        compactARecordWithinATransaction();

        assertThat(warningsOfARun(hidesSettings))
                .singleElement()
                .asString()
                .contains("may have removed, so", "[texts]");
    }

    @Test
    void settingsAreHiddenAndManyIntactRecordsPrecedeTheCompactedOne_warns() throws InterruptedException {
        createInputAndRun("compact");
        commit(IntStream.range(0, 25_000).mapToObj(number -> "intact" + number).toArray(String[]::new));
        IntStream.range(0, 40).forEach(number -> commit("single" + number));
        compactARecordWithinATransaction();

        assertThat(warningsOfARun(true)).singleElement().asString().contains("may have removed, so", "[texts]");
    }

    @Test
    void compactionIsSwitchedOffAfterItHasRemovedARecord_warns() throws InterruptedException {
        createInputAndRun("compact");
        IntStream.range(0, 40).forEach(number -> commit("intact" + number));
        compactARecordWithinATransaction();
        LogAdmin topics = harness.log().topics();
        topics.alterConfig(in, Map.of("cleanup.policy", "delete", "retention.ms", "-1"), Set.of());
        await().until(() -> topics.effectiveConfig(in).orElseThrow().get("cleanup.policy"), "delete"::equals);

        assertThat(warningsOfARun(false)).singleElement().asString().contains("may have removed, so", "[texts]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void gapsAreMarkersAndAbortedRecords_warnsOfNothing(boolean hidesSettings) throws InterruptedException {
        createInputAndRun("delete");
        producer.beginTransaction();
        send("x", "y");
        producer.flush();
        producer.abortTransaction();
        commit("a", "b", "c");
        commit("d");

        assertThat(warningsOfARun(hidesSettings)).isEmpty();
    }

    @Test
    void cleanerFindsNothingToRemoveInManyTransactions_warnsOfNothing() throws InterruptedException {
        createInputAndRun("compact");
        IntStream.range(0, 40).forEach(number -> commit("intact" + number));

        assertThat(warningsOfARun(false)).isEmpty();
    }

    private void compactARecordWithinATransaction() {
        commit("a", "replaced", "b");
        commit("replaced");
        await().atMost(AppHarness.LONG).until(() -> {
            commit("filler" + timestamp); // ends the active segment
            return harness.read(in).stream()
                            .filter(record -> record.startsWith("replaced"))
                            .count()
                    == 1;
        });
    }

    private void createInputAndRun(String policy) throws InterruptedException {
        String address = KafkaBroker.shared().address();
        harness = new AppHarness(directory, LogProviders.installed(), address);
        harness.log()
                .topics()
                .create(new TopicSpec(
                        in, 1, Map.of("cleanup.policy", policy, "segment.ms", "1", "min.cleanable.dirty.ratio", "0")));
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", address, "transactional.id", id + "-producer"),
                new StringSerializer(),
                new StringSerializer());
        producer.initTransactions();
        commit("first");
        run(LogProviders.installed());
    }

    private void commit(String... keys) {
        producer.beginTransaction();
        send(keys);
        producer.commitTransaction();
    }

    private void send(String... keys) {
        for (String key : keys) {
            var _ = producer.send(new ProducerRecord<>(in, null, timestamp, key, "+"));
        }
        timestamp += 10;
    }

    private List<String> warningsOfARun(boolean hidesSettings) {
        LogProvider log = hidesSettings
                ? RestrictedLog.withUsualAcls(id).around(LogProviders.installed())
                : LogProviders.installed();
        return Warnings.of(InputWatch.class, () -> assertThatNoException().isThrownBy(() -> run(log)));
    }

    private void run(LogProvider log) throws InterruptedException {
        var builder = new StreamsBuilder();
        builder.<String, String>stream(in).groupByKey().reduce(String::concat, Materialized.as("texts"));
        try (var app = new StreamsApp(builder.build(), harness.settings("application.id", id), log)) {
            app.start();
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
        }
    }
}
