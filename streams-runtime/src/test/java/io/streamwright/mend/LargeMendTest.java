package io.streamwright.mend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import io.streamwright.StoreQueryParameters;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.TopicReader;
import io.streamwright.log.client.LogProviders;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.state.QueryableStoreTypes;
import io.streamwright.state.ReadOnlyKeyValueStore;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Mends a large output on the embedded log, beside live input. Run it with {@code -Xmx256m}; {@code -Drows=N} sets the size. */
@LongRuns.Only
@Timeout(value = 1, unit = TimeUnit.HOURS)
final class LargeMendTest {
    private static final int ROWS = Integer.getInteger("rows", LongRuns.choose(200_000, 5_000_000));
    private static final Duration LIMIT = Duration.ofMinutes(20);
    private static final String LIVE = "live";

    @TempDir
    Path directory;

    @Test
    void filterRejectsHalfOfTheRows_outputIsMendedWhileItsTaskTakesInput() throws Exception {
        try (var harness = new AppHarness(
                directory.resolve("state"), LogProviders.installed(), "embedded:" + directory.resolve("log"))) {
            harness.createTopic("in", 1);
            harness.createTopic("out", 1);
            Iterators.partition(IntStream.range(0, ROWS).iterator(), 50_000)
                    .forEachRemaining(some -> harness.write(
                            "in",
                            Lists.transform(
                                    some,
                                    row -> new ProducerRecord<>(
                                            "in", null, 1L, row.toString(), row % 2 == 0 ? "even" : "odd"))));
            try (StreamsApp app = start(harness, "none")) {
                assertThat(app.awaitCaughtUp(LIMIT)).isTrue();
            }

            try (StreamsApp app = start(harness, "odd")) {
                Stopwatch watch = Stopwatch.createStarted();
                var mend = CompletableFuture.supplyAsync(() -> OutputMend.of(harness.settings())
                        .accepting(OutputMend.OTHER_PRODUCERS)
                        .withProgress(System.out::println)
                        .mend("out", LIMIT));
                LongSummaryStatistics waitsMs = updateUntil(mend::isDone, harness, app);

                assertThat(mend.get()).isEqualTo(new MendResult(ROWS / 2, 0));
                System.out.println(ROWS + " keys mended in " + watch + ", with a heap of "
                        + (Runtime.getRuntime().maxMemory() >> 20)
                        + " MB. Meanwhile " + waitsMs.getCount() + " updates committed, in "
                        + Math.round(waitsMs.getAverage())
                        + " ms on average and at most " + waitsMs.getMax() + " ms");
            }

            var present = new BitSet();
            try (var out = TopicReader.open(harness.log(), "out", new StringDeserializer(), new StringDeserializer())) {
                out.readAll()
                        .forEach(record -> present.set(
                                record.key().equals(LIVE) ? ROWS : Integer.parseInt(record.key()),
                                record.value() != null));
            }
            assertThat(present.cardinality()).isEqualTo(ROWS / 2 + 1);
            assertThat(present.stream().filter(row -> row % 2 != 0).findAny()).isEmpty();
        }
    }

    /** Writes one update after the other, and returns how long each took to commit. */
    private static LongSummaryStatistics updateUntil(BooleanSupplier isDone, AppHarness harness, StreamsApp app) {
        var waitsMs = new LongSummaryStatistics();
        ReadOnlyKeyValueStore<String, String> rows = await().ignoreExceptions()
                .atMost(LIMIT)
                .until(
                        () -> app.store(StoreQueryParameters.fromNameAndType(
                                "rows", QueryableStoreTypes.<String, String>keyValueStore())),
                        Objects::nonNull);
        while (!isDone.getAsBoolean()) {
            String value = "update " + waitsMs.getCount();
            Stopwatch watch = Stopwatch.createStarted();
            harness.write("in", LIVE, value);
            await().ignoreExceptions().atMost(LIMIT).until(() -> value.equals(rows.get(LIVE)));
            waitsMs.accept(watch.elapsed().toMillis());
        }
        return waitsMs;
    }

    private static StreamsApp start(AppHarness harness, String rejected) {
        var builder = new StreamsBuilder();
        builder.<String, String>table("in", Materialized.as("rows"))
                .filterNot((key, value) -> value.equals(rejected))
                .toStream()
                .to("out");
        StreamsApp app = harness.app(builder.build(), harness.settings());
        app.start();
        return app;
    }
}
