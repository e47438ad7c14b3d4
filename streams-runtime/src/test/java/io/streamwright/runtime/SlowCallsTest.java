package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.streamwright.StreamsBuilder;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.AsyncMapper;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.client.LogProviders;
import io.streamwright.process.JavaProcess;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Asynchronous operators in an application with threads, on both logs. */
@Tag("broker")
final class SlowCallsTest {
    private static final Pattern SLOW_KEY = Pattern.compile(
            "Operator score.* has 1 pending call; the record from offset 0 of .*-in-. has waited (\\d+) ms\\.");

    private final String id = "app-" + UUID.randomUUID();
    private final String in = id + "-in";
    private final String out = id + "-out";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void callOutlastsTheTransactionAndIdleTimes_othersCommit_andItsWindowStaysOpen(boolean onKafka)
            throws InterruptedException {
        var slow = new CompletableFuture<String>();
        var builder = new StreamsBuilder();
        KStream<String, String> scored = builder.<String, String>stream(in)
                .mapValuesAsync(
                        (key, value) -> key.equals("slow") ? slow : CompletableFuture.completedFuture(value),
                        Async.as("score"));
        scored.to(out);
        scored.groupBy((key, value) -> value)
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMinutes(1)))
                .emitStrategy(EmitStrategy.onWindowClose())
                .count()
                .toStream((window, count) -> window.key())
                .mapValues(count -> count.toString())
                .to(out + "-counts");
        long startMs = Instant.now().minus(Duration.ofHours(1)).toEpochMilli();
        try (AppHarness harness = harness(onKafka, 2)) {
            harness.createTopic(out + "-counts", 1);
            harness.write(
                    in,
                    List.of(
                            new ProducerRecord<>(in, 0, startMs, "slow", "first"),
                            new ProducerRecord<>(in, 0, startMs, "a", "first"),
                            new ProducerRecord<>(in, 1, startMs + 600_000, "b", "second")));
            Properties settings = harness.settings(
                    "application.id",
                    id,
                    "producer.transaction.timeout.ms",
                    LongRuns.choose("2000", "10000"),
                    "watermark.idle.ms",
                    "100");
            try (StreamsApp app = harness.app(builder.build(), settings)) {
                app.start();
                int written = 0;
                for (long waitedMs = 0; waitedMs < LongRuns.choose(3_000, 60_000); waitedMs += 1_000) {
                    long nextMs = waitedMs + 1_000;
                    await().atMost(AppHarness.LONG).until(() -> slowKeyWaitedMs(app) >= nextMs);
                    harness.write(in, List.of(new ProducerRecord<>(in, 0, startMs + 600_000, "a", "second")));
                    int results = 2 + ++written;
                    await().atMost(AppHarness.LONG)
                            .until(() -> harness.read(out).size() == results);
                }
                assertThat(app.awaitCaughtUp(Duration.ofMillis(100))).isFalse();

                slow.complete("first");

                assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
                assertThat(harness.read(out + "-counts"))
                        .singleElement()
                        .asString()
                        .startsWith("first=2@");
            }
        }
    }

    @Test
    void concurrency_isALimitForTheInstance() throws InterruptedException {
        var inFlight = new AtomicInteger();
        var most = new AtomicInteger();
        var full = new CountDownLatch(6);
        var builder = new StreamsBuilder();
        builder.<String, String>stream(in)
                .mapValuesBlocking(
                        (key, value) -> {
                            assertThat(Thread.currentThread().getName()).startsWith("streamwright-call-score");
                            most.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
                            full.countDown();
                            full.await();
                            inFlight.decrementAndGet();
                            return value;
                        },
                        Async.<String, String>as("score").withConcurrency(6))
                .to(out);
        try (AppHarness harness = harness(false, 8)) {
            write(harness, 8, 2_000, 2_000);

            harness.runToEnd(builder.build(), "num.stream.threads", "2");

            assertThat(harness.read(out)).hasSize(2_000).doesNotHaveDuplicates();
            assertThat(most).hasValue(6);
        }
    }

    @Test
    void instanceJoinsWithCallsInFlight_takesTasksOverAtOnce_andEachResultComesOnceInOrder() {
        var release = new CompletableFuture<Void>();
        var calledFirst = new AtomicInteger();
        try (AppHarness harness = harness(true, 4)) {
            write(harness, 4, 20, 400);
            AsyncMapper<String, String, String> hangs = (key, value) -> {
                calledFirst.incrementAndGet();
                return release.thenApply(none -> value).minimalCompletionStage();
            };
            try (StreamsApp first = instance(harness, "first", hangs);
                    StreamsApp second =
                            instance(harness, "second", (key, value) -> CompletableFuture.completedFuture(value))) {
                first.start();
                await().atMost(AppHarness.LONG).until(() -> calledFirst.get() >= 20);

                second.start();
                await().atMost(AppHarness.LONG).until(() -> harness.read(out).size() >= 200);
                release.complete(null);

                await().atMost(AppHarness.LONG).until(() -> harness.read(out).size() >= 400);
            }
            assertEachResultOnceInOrder(harness, 20, 400);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void processIsKilledWithCallsInFlight_eachResultComesOnceInOrder(boolean onKafka) throws Exception {
        assumeTrue(LongRuns.isLong() || !onKafka);
        String address = onKafka ? KafkaBroker.shared().address() : "embedded:" + directory.resolve("log");
        int partitions = onKafka ? 128 : 2;
        int kills = LongRuns.choose(1, 5);
        int keys = 500;
        int records = kills * 4_000;
        try (var harness = new AppHarness(directory, LogProviders.installed(), address)) {
            harness.createTopic(in, partitions);
            harness.createTopic(out, 1);
            write(harness, partitions, keys, records);
        }

        for (int kill = 0; kill < kills; kill++) {
            JavaProcess process = JavaProcess.start(
                    directory.resolve("process"), KilledCalls.class, directory.toString(), address, id);
            assertThat(process.killAfter(1)).containsExactly(KilledCalls.HAS_COMMITTED);
        }

        try (var harness = new AppHarness(directory, LogProviders.installed(), address)) {
            assertThat(harness.read(out).size()).isStrictlyBetween(0, records);
            try (StreamsApp app =
                    KilledCalls.app(harness, id, (key, value) -> CompletableFuture.completedFuture(value))) {
                app.start();
                assertThat(app.awaitCaughtUp(AppHarness.LONG.multipliedBy(4))).isTrue();
            }
            assertEachResultOnceInOrder(harness, keys, records);
        }
    }

    private void assertEachResultOnceInOrder(AppHarness harness, int keys, int records) {
        assertThat(harness.read(out, new StringDeserializer()).stream()
                        .collect(Collectors.groupingBy(
                                ConsumerRecord::key,
                                Collectors.mapping(result -> Integer.valueOf(result.value()), Collectors.toList())))
                        .values())
                .hasSize(keys)
                .allSatisfy(ofKey ->
                        assertThat(ofKey).hasSize(records / keys).isSorted().doesNotHaveDuplicates());
    }

    private StreamsApp instance(AppHarness harness, String name, AsyncMapper<String, String, String> mapper) {
        var builder = new StreamsBuilder();
        builder.<String, String>stream(in)
                .mapValuesAsync(mapper, Async.as("score"))
                .to(out);
        return harness.app(
                builder.build(),
                harness.settings(
                        "application.id",
                        id,
                        "state.dir",
                        directory.resolve(name).toString()));
    }

    private void write(AppHarness harness, int partitions, int keys, int records) {
        long nowMs = System.currentTimeMillis();
        harness.write(
                in,
                IntStream.range(0, records)
                        .mapToObj(number -> new ProducerRecord<>(
                                in, number % partitions, nowMs, "key" + number % keys, "" + number))
                        .toList());
    }

    private static long slowKeyWaitedMs(StreamsApp app) {
        return app.status().tasks().stream()
                .map(TaskReport::waitingFor)
                .filter(wait -> wait.kind() == Wait.Kind.CALL)
                .map(wait -> SLOW_KEY.matcher(wait.sentence()))
                .filter(Matcher::matches)
                .mapToLong(match -> Long.parseLong(match.group(1)))
                .max()
                .orElse(0);
    }

    private AppHarness harness(boolean onKafka, int partitions) {
        AppHarness harness = onKafka
                ? new AppHarness(
                        directory,
                        LogProviders.installed(),
                        KafkaBroker.shared().address())
                : new AppHarness(directory);
        harness.createTopic(in, partitions);
        harness.createTopic(out, 1);
        return harness;
    }
}
