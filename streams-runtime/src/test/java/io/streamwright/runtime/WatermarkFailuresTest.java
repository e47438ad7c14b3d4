package io.streamwright.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import com.google.common.reflect.Reflection;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.testing.LongRuns;
import io.streamwright.testing.TestRecord;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Trouble with offsets delays event time at most, and only in the pipelines that depend on them. */
@Tag("broker")
final class WatermarkFailuresTest {
    private static final long MINUTE_MS = 60_000;
    private static final int ROUNDS = 16;
    private static final long ROUND_MS = 1_500;
    private static final long SLOW_REQUEST_MS = 5_000;
    private static final String IDLE_MS = "4000";

    private final String id = "app-" + UUID.randomUUID();
    private final String in = id + "-in";
    private final String out = id + "-out";

    @TempDir
    private Path directory;

    enum Trouble {
        SLOW_REQUEST,
        SLOW_RESPONSE,
        FAILING_REQUESTS,
        PAUSE
    }

    @ParameterizedTest
    @EnumSource
    void troubleForLongerThanTheIdleTime_makesNoLivePartitionIdle(Trouble trouble) {
        var settings = new Properties();
        settings.put("watermark.idle.ms", IDLE_MS);
        settings.put("commit.interval.ms", "100");
        try (var app = new SimulatedApp(countsByMinute(), settings, directory, 0)) {
            app.createTopic(in, 2);
            app.createTopic(out, 1);
            IntStream.range(0, ROUNDS)
                    .forEach(round -> app.at(round * ROUND_MS, () -> app.write(anHourApart(round, 1L))));
            SimulatedInstance instance = app.instances().get(0);
            app.at(2_600, () -> {
                switch (trouble) {
                    case SLOW_REQUEST -> instance.background().delayNext(SLOW_REQUEST_MS, 0);
                    case SLOW_RESPONSE -> instance.background().delayNext(0, SLOW_REQUEST_MS);
                    case FAILING_REQUESTS -> instance.background().fail(SLOW_REQUEST_MS);
                    case PAUSE -> instance.pause(SLOW_REQUEST_MS);
                }
            });
            app.start();

            app.runUntilQuiet(SLOW_REQUEST_MS);

            assertThat(app.read(out).stream().map(TestRecord::key).distinct()).hasSize(2 * ROUNDS);
        }
    }

    /** Takes 25 seconds of real time. */
    @Test
    @LongRuns.Only
    void slowOffsetRequestOnKafka_makesNoLivePartitionIdle() throws InterruptedException {
        var isNextSlow = new AtomicBoolean();
        try (var harness = new AppHarness(
                directory, withSlowRequest(isNextSlow), KafkaBroker.shared().address())) {
            harness.createTopic(in, 2);
            harness.createTopic(out, 1);
            try (StreamsApp app = harness.app(
                            countsByMinute(), harness.settings("application.id", id, "watermark.idle.ms", IDLE_MS));
                    var writer = TopicWriter.open(
                            harness.log(), in, new StringSerializer(), new StringSerializer(), id + "-input")) {
                app.start();
                await().atMost(AppHarness.LONG).until(() -> app.state() == StreamsApp.State.RUNNING);
                long startNs = System.nanoTime();
                for (int round = 0; round < ROUNDS; round++) {
                    anHourApart(round, "order")
                            .forEach(record -> writer.write(record.key(), record.value(), record.timestamp()));
                    writer.commit();
                    if (round == 2) {
                        sleepUntil(startNs, round * ROUND_MS + 1_100); // the request ends early in a later round
                        isNextSlow.set(true);
                    }
                    sleepUntil(startNs, (round + 1) * ROUND_MS);
                }
                assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
            }

            assertThat(isNextSlow).isFalse();
            assertThat(keysOf(harness, out).stream().distinct()).hasSize(2 * ROUNDS);
        }
    }

    private static void sleepUntil(long startNs, long elapsedMs) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(startNs + TimeUnit.MILLISECONDS.toNanos(elapsedMs) - System.nanoTime());
    }

    /** Returns a record for each of two partitions, each in a minute of its own. */
    private <V> List<ProducerRecord<String, V>> anHourApart(int round, V value) {
        return IntStream.range(0, 2)
                .mapToObj(partition -> new ProducerRecord<>(
                        in, null, Orders.START_MS + (60L * partition + round) * MINUTE_MS, keyIn(partition), value))
                .toList();
    }

    private static String keyIn(int partition) {
        return Stream.of("a", "b", "c", "d", "e", "f")
                .filter(key -> KeyPartitioner.partition(key.getBytes(UTF_8), 2) == partition)
                .findFirst()
                .orElseThrow();
    }

    private Topology countsByMinute() {
        var builder = new StreamsBuilder();
        countByMinute(builder.stream(in).groupBy((key, value) -> "all"), EmitStrategy.onWindowUpdate(), out);
        return builder.build();
    }

    private static LogProvider withSlowRequest(AtomicBoolean isNextSlow) {
        return (LogProvider) intercept(LogProvider.class, LogProviders.installed(), isNextSlow);
    }

    private static Object intercept(Class<?> type, Object target, AtomicBoolean isNextSlow) {
        return Reflection.newProxy(type, (proxy, method, arguments) -> {
            if (method.getName().equals("lastCommittedOffsets")
                    && Thread.currentThread().getName().contains("-background-")
                    && isNextSlow.getAndSet(false)) {
                TimeUnit.MILLISECONDS.sleep(SLOW_REQUEST_MS);
            }
            try {
                Object result = method.invoke(target, arguments);
                return result instanceof EngineLog || result instanceof LogAdmin
                        ? intercept(method.getReturnType(), result, isNextSlow)
                        : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    @ParameterizedTest(name = "onKafka={0} repartitions={1}")
    @CsvSource({"false,false", "false,true", "true,true"})
    void offsetsResetWithoutMetadata_repeatNoFinalResult(boolean onKafka, boolean repartitions)
            throws InterruptedException {
        var builder = new StreamsBuilder();
        KStream<String, String> orders = builder.stream(in);
        countByMinute(
                repartitions ? orders.groupBy((key, value) -> "all") : orders.groupByKey(),
                EmitStrategy.onWindowClose(),
                out);
        Topology topology = builder.build();
        try (AppHarness harness = harness(onKafka)) {
            harness.createTopic(in, 2);
            harness.createTopic(out, 1);
            writeMinutes(harness, in, 0, 6);
            harness.runToEnd(topology, "application.id", id, "watermark.idle.ms", "0");
            assertThat(keysOf(harness, out)).hasSize(5);

            removeOffsetMetadata(harness, onKafka);
            writeMinutes(harness, in, 6, 7);
            harness.runToEnd(topology, "application.id", id, "watermark.idle.ms", "0");

            assertThat(keysOf(harness, out)).hasSize(6).doesNotHaveDuplicates();
        }
    }

    /** Sets each offset to its own value, as {@code kafka-consumer-groups.sh --reset-offsets} does. */
    private void removeOffsetMetadata(AppHarness harness, boolean onKafka) {
        Map<TopicPartition, OffsetAndMetadata> offsets = Map.copyOf(Maps.transformValues(
                harness.log().topics().lastCommittedOffsets(id), offset -> new OffsetAndMetadata(offset.offset())));
        if (onKafka) {
            try (Admin admin = Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, harness.address()))) {
                await().atMost(AppHarness.LONG)
                        .ignoreExceptions() // until the member has left
                        .untilAsserted(() -> admin.alterConsumerGroupOffsets(id, offsets)
                                .all()
                                .get());
            }
        } else {
            try (GroupMembership member = harness.log().join(id);
                    TransactionalWriter writer =
                            harness.log().openWriter(new WriterOptions("reset", AppHarness.LONG, AppHarness.LONG))) {
                writer.begin();
                writer.addOffsets(offsets, member);
                writer.commit().join();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void inputOfAnUnrelatedPipelineIsDeleted_finalResultsContinue(boolean onKafka) {
        String other = id + "-other";
        var builder = new StreamsBuilder();
        for (String topic : List.of(in, other)) {
            countByMinute(
                    builder.stream(topic).groupBy((key, value) -> "all"), EmitStrategy.onWindowClose(), topic + "-out");
        }
        try (AppHarness harness = harness(onKafka)) {
            for (String topic : List.of(in, other)) {
                harness.createTopic(topic, 2);
                harness.createTopic(topic + "-out", 1);
                writeMinutes(harness, topic, 0, 3);
            }
            try (StreamsApp app =
                    harness.app(builder.build(), harness.settings("application.id", id, "watermark.idle.ms", "0"))) {
                app.start();
                for (String topic : List.of(in, other)) {
                    await().atMost(AppHarness.LONG)
                            .until(() -> keysOf(harness, topic + "-out").size() == 2);
                }

                harness.log().topics().delete(other);
                writeMinutes(harness, in, 3, 7);

                await().atMost(AppHarness.LONG)
                        .untilAsserted(
                                () -> assertThat(keysOf(harness, in + "-out")).hasSize(6));
                assertThat(app.state()).isEqualTo(StreamsApp.State.RUNNING);
            }
        }
    }

    @Test
    @LongRuns.Only
    void brokerWithLittleRoomForOffsetMetadata_acceptsEveryCommit() throws InterruptedException {
        int branches = 50;
        var builder = new StreamsBuilder();
        KStream<String, String> moved = builder.<String, String>stream(in).repartition();
        for (int branch = 0; branch < branches; branch++) {
            countByMinute(moved.filter((key, value) -> true).groupByKey(), EmitStrategy.onWindowClose(), out);
        }
        try (KafkaBroker broker = KafkaBroker.start(Map.of("offset.metadata.max.bytes", "1024"));
                var harness = new AppHarness(directory, LogProviders.installed(), broker.address())) {
            harness.createTopic(in, 2);
            harness.createTopic(out, 1);
            writeMinutes(harness, in, 0, 7);

            harness.runToEnd(
                    builder.build(), "watermark.idle.ms", "0", "dsl.store.suppliers.class", AppHarness.IN_MEMORY);

            assertThat(keysOf(harness, out)).hasSize(6 * branches);
        }
    }

    private AppHarness harness(boolean onKafka) {
        return onKafka
                ? new AppHarness(
                        directory,
                        LogProviders.installed(),
                        KafkaBroker.shared().address())
                : new AppHarness(directory);
    }

    private static void countByMinute(KGroupedStream<?, ?> records, EmitStrategy emission, String topic) {
        records.windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMillis(MINUTE_MS)))
                .emitStrategy(emission)
                .count()
                .toStream((window, count) -> window.toString())
                .to(topic, Produced.with(Serdes.String(), Serdes.Long()));
    }

    private static void writeMinutes(AppHarness harness, String topic, int from, int to) {
        harness.write(
                topic,
                IntStream.range(from, to)
                        .mapToObj(minute ->
                                new ProducerRecord<>(topic, null, Orders.START_MS + minute * MINUTE_MS, "a", "order"))
                        .toList());
    }

    private static List<String> keysOf(AppHarness harness, String topic) {
        return harness.read(topic, new LongDeserializer()).stream()
                .map(ConsumerRecord::key)
                .toList();
    }
}
