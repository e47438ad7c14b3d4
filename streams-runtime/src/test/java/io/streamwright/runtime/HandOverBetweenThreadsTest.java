package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.log.Logs;
import io.streamwright.log.kafka.KafkaBroker;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hand-over with real workers and committers, on both logs. */
final class HandOverBetweenThreadsTest {
    private static final int KEYS = 500;
    private static final String IN = "handing-in";
    private static final String OUT = "handing-out";

    @TempDir
    private Path directory;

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
        try (var harness =
                new AppHarness(directory, Logs.installed(), KafkaBroker.shared().address())) {
            check(harness);
        }
    }

    private void check(AppHarness harness) throws InterruptedException {
        harness.createTopic(IN, LongRuns.choose(6, 128));
        harness.createTopic(OUT, 1);
        try (StreamsApp app = start(harness, true)) {
            await().atMost(Duration.ofMinutes(2))
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        writeRound(harness);
                        return handedOver(app) >= 20 * KEYS;
                    });
            writeRound(harness);
        }
        try (StreamsApp app = start(harness, false)) {
            writeRound(harness);
            assertThat(app.awaitCaughtUp(Duration.ofMinutes(2))).isTrue();
        }

        Map<String, String> last = new HashMap<>();
        harness.read(OUT, new StringDeserializer()).forEach(record -> last.put(record.key(), record.value()));
        assertThat(last.values()).hasSize(KEYS).containsOnly(Integer.toString(rounds));
    }

    /** Keeps each key's last number, or turns to 0 for good if one is out of sequence. */
    private static StreamsApp start(AppHarness harness, boolean handsOver) {
        var builder = new StreamsBuilder();
        builder.<String, String>stream(IN)
                .groupBy((key, number) -> key + "'")
                .reduce((last, number) ->
                        !last.equals("0") && Long.parseLong(number) == Long.parseLong(last) + 1 ? number : "0")
                .toStream()
                .to(OUT);
        Properties settings = harness.settings("application.id", "handing", "num.stream.threads", "3");
        settings.put(StreamsConfig.REPARTITION_HAND_OVER_CONFIG, handsOver);
        settings.put(StreamsConfig.DSL_AGGREGATES_AS_OBJECTS_CONFIG, handsOver);
        StreamsApp app = harness.app(builder.build(), settings);
        app.start();
        return app;
    }

    private void writeRound(AppHarness harness) {
        String number = Integer.toString(++rounds);
        harness.write(
                IN,
                IntStream.range(0, KEYS)
                        .mapToObj(key -> new ProducerRecord<>(IN, null, 0L, "key" + key, number))
                        .toList());
    }

    private static double handedOver(StreamsApp app) {
        return app.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("handed-over-records-total"))
                .mapToDouble(metric -> ((Number) metric.metricValue()).doubleValue())
                .sum();
    }
}
