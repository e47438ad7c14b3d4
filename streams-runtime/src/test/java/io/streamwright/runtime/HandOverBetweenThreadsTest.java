package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.TopicReader;
import io.streamwright.log.client.LogProviders;
import io.streamwright.process.JavaProcess;
import io.streamwright.testing.LongRuns;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hand-over with real workers and committers, on both logs. */
@Tag("slow")
final class HandOverBetweenThreadsTest {
    private static final int KEYS = 500;
    private static final int ROUNDS_PER_BURST = 10;
    private static final int MAX_BURSTS = 200;
    private static final String HAS_HANDED_OVER = "has handed records over";

    @TempDir
    private Path directory;

    private final String id = "handing-" + UUID.randomUUID();
    private int rounds;

    @Test
    void onTheEmbeddedLog_recordsArriveOnceAndInOrder() throws InterruptedException {
        try (var harness = new AppHarness(directory)) {
            check(harness);
        }
    }

    @Test
    @Tag("broker")
    void onKafka_recordsArriveOnceAndInOrder() throws InterruptedException {
        try (var harness = new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address())) {
            check(harness);
        }
    }

    @Test
    @Tag("broker")
    @LongRuns.Only
    void twoProcessesAreKilledInTurn_recordsArriveOnceAndInOrder() throws IOException, InterruptedException {
        Deque<JavaProcess> processes = new ArrayDeque<>();
        try (var harness = new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address())) {
            createTopics(harness);
            try {
                for (int number = 0; number < LongRuns.choose(3, 8); number++) {
                    Path home = directory.resolve("process" + number % 2);
                    JavaProcess process = JavaProcess.start(home, getClass(), home.toString(), harness.address(), id);
                    processes.add(process);
                    var firstLine = new FutureTask<>(process::readLine);
                    new Thread(firstLine).start();
                    writeUntil(harness, firstLine::isDone);
                    assertThat(Futures.getUnchecked(firstLine)).isEqualTo(HAS_HANDED_OVER);
                    if (processes.size() == 2) {
                        writeRound(harness);
                        processes.remove().kill();
                    }
                }
            } finally {
                for (JavaProcess process : processes) {
                    process.kill();
                }
            }
            finishWithoutHandOver(harness);
        }
    }

    public static void main(String[] arguments) throws InterruptedException {
        StreamsApp app = start(
                new AppHarness(Path.of(arguments[0]), LogProviders.installed(), arguments[1]), arguments[2], true);
        await().forever().pollInterval(Duration.ofMillis(500)).until(() -> handedOver(app) >= 20 * KEYS);
        System.out.println(HAS_HANDED_OVER);
        new CountDownLatch(1).await();
    }

    private void createTopics(AppHarness harness) {
        harness.createTopic(id + "-in", LongRuns.choose(6, 128));
        harness.createTopic(id + "-out", 1);
    }

    private void check(AppHarness harness) throws InterruptedException {
        createTopics(harness);
        try (StreamsApp app = start(harness, id, true)) {
            writeUntil(harness, () -> handedOver(app) >= 20 * KEYS);
            writeRound(harness);
        }
        finishWithoutHandOver(harness);
    }

    /** Waits for the results of each burst, since a task that lags takes no records that are handed over. */
    private void writeUntil(AppHarness harness, BooleanSupplier isDone) {
        try (var output =
                TopicReader.open(harness.address(), id + "-out", new StringDeserializer(), new StringDeserializer())) {
            for (int burst = 0; !isDone.getAsBoolean(); burst++) {
                assertThat(burst).as("bursts without enough handed records").isLessThan(MAX_BURSTS);
                IntStream.range(0, ROUNDS_PER_BURST).forEach(any -> writeRound(harness));
                Set<String> finished = new HashSet<>();
                await().pollInSameThread()
                        .atMost(Duration.ofMinutes(2))
                        .pollInterval(Duration.ofMillis(1))
                        .until(() -> {
                            for (var result : output.poll(Duration.ofMillis(50))) {
                                assertThat(result.value())
                                        .as("a record out of sequence")
                                        .isNotEqualTo("0");
                                if (Integer.parseInt(result.value()) == rounds) {
                                    finished.add(result.key());
                                }
                            }
                            return finished.size() == KEYS || isDone.getAsBoolean();
                        });
            }
        }
    }

    private void finishWithoutHandOver(AppHarness harness) throws InterruptedException {
        try (StreamsApp app = start(harness, id, false)) {
            writeRound(harness);
            assertThat(app.awaitCaughtUp(Duration.ofMinutes(2))).isTrue();
        }

        Map<String, String> last = new HashMap<>();
        harness.read(id + "-out", new StringDeserializer()).forEach(record -> last.put(record.key(), record.value()));
        assertThat(last.values()).hasSize(KEYS).containsOnly(Integer.toString(rounds));
    }

    /** Keeps each key's last number, or turns to 0 for good if one is out of sequence. */
    private static StreamsApp start(AppHarness harness, String id, boolean handsOver) {
        var builder = new StreamsBuilder();
        builder.<String, String>stream(id + "-in")
                .groupBy((key, number) -> key + "'")
                .reduce((last, number) ->
                        !last.equals("0") && Long.parseLong(number) == Long.parseLong(last) + 1 ? number : "0")
                .toStream()
                .to(id + "-out");
        Properties settings =
                harness.settings("application.id", id, "num.stream.threads", "3", "session.timeout.ms", "6000");
        settings.put(StreamsConfig.REPARTITION_HAND_OVER_CONFIG, handsOver);
        settings.put(StreamsConfig.DSL_AGGREGATES_AS_OBJECTS_CONFIG, handsOver);
        StreamsApp app = harness.app(builder.build(), settings);
        app.start();
        return app;
    }

    private void writeRound(AppHarness harness) {
        String number = Integer.toString(++rounds);
        harness.write(
                id + "-in",
                IntStream.range(0, KEYS)
                        .mapToObj(key -> new ProducerRecord<>(id + "-in", null, 0L, "key" + key, number))
                        .toList());
    }

    private static double handedOver(StreamsApp app) {
        return app.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("handed-over-records-total"))
                .mapToDouble(metric -> ((Number) metric.metricValue()).doubleValue())
                .sum();
    }
}
