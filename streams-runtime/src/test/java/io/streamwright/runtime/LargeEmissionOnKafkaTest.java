package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.streamwright.StreamsBuilder;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.TopicReader;
import io.streamwright.log.client.LogProviders;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many results fall due at once, with default settings. */
@Tag("broker")
class LargeEmissionOnKafkaTest {
    @TempDir
    private Path directory;

    @Test
    void suppressedWindowOfManyKeys_isEmittedOnce() throws InterruptedException {
        assertEmittedOnce(
                "many-windows",
                LongRuns.choose(30_000, 200_000, 1_000_000),
                in -> in.groupByKey()
                        .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMinutes(1)))
                        .reduce((first, second) -> first)
                        .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                        .toStream((window, value) -> window.key()));
    }

    @Test
    void manyUnmatchedRecordsOfALeftJoin_areEmittedOnce() throws InterruptedException {
        assertEmittedOnce(
                "many-unmatched",
                LongRuns.choose(30_000, 200_000, 2_500_000),
                in -> in.leftJoin(
                        in.filter((key, value) -> false),
                        (left, right) -> left,
                        JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofMinutes(1))));
    }

    private void assertEmittedOnce(String id, int keys, UnaryOperator<KStream<String, String>> operator)
            throws InterruptedException {
        try (var harness = new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address())) {
            harness.createTopic(id + "-in", 1);
            harness.createTopic(id + "-out", 1);
            long nowMs = System.currentTimeMillis();
            for (List<Integer> batch :
                    Lists.partition(IntStream.rangeClosed(0, keys).boxed().toList(), 100_000)) {
                harness.write(
                        id + "-in",
                        batch.stream()
                                .map(key -> new ProducerRecord<>(
                                        id, null, key < keys ? nowMs - 600_000 : nowMs, key.toString(), ""))
                                .toList());
            }
            var builder = new StreamsBuilder();
            operator.apply(builder.stream(id + "-in")).to(id + "-out");

            try (StreamsApp app =
                    harness.app(builder.build(), harness.settings("application.id", id, "commit.interval.ms", "100"))) {
                app.start();
                assertThat(app.awaitCaughtUp(Duration.ofMinutes(5))).isTrue();
            }

            int[] emitted = new int[keys];
            try (TopicReader<String, String> out =
                    TopicReader.open(harness.log(), id + "-out", new StringDeserializer(), new StringDeserializer())) {
                out.readAll().forEach(record -> emitted[Integer.parseInt(record.key())]++);
            }
            assertThat(Arrays.stream(emitted).distinct()).containsExactly(1);
        }
    }
}
