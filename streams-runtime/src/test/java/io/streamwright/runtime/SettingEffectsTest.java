package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.ThreadMetadata;
import io.streamwright.Topology;
import io.streamwright.TopologyConfig;
import io.streamwright.errors.ErrorHandlerContext;
import io.streamwright.errors.LogAndContinueExceptionHandler;
import io.streamwright.errors.ProductionExceptionHandler;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.TimeWindow;
import io.streamwright.kstream.TimeWindowedSerializer;
import io.streamwright.kstream.Windowed;
import io.streamwright.kstream.WindowedSerdes;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.processor.TimestampExtractor;
import io.streamwright.testing.KafkaNames;
import io.streamwright.testing.TopologyTestDriver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.ListSerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The effects of the settings of Kafka Streams that no test of a feature shows. */
final class SettingEffectsTest {
    private static final int UPDATES = 20;

    private final StreamsBuilder builder = new StreamsBuilder();

    @ParameterizedTest
    @ValueSource(strings = {"statestore.cache.max.bytes", "cache.max.bytes.buffering", "commit.interval.ms"})
    void cacheSizeOrCommitIntervalIsZero_tablesForwardEveryUpdate(String setting, @TempDir Path directory)
            throws InterruptedException {
        assertThat(countsOfOneKey(directory, setting, "0")).hasSize(UPDATES);
    }

    @ParameterizedTest
    @KafkaNames.Replacement
    @ValueSource(strings = {"statestore.cache.max.bytes", "cache.max.bytes.buffering"})
    void cacheSizeIsZeroInTheReplacement_tablesForwardEveryUpdate(String setting, @TempDir Path directory)
            throws InterruptedException {
        assertThat(countsOfOneKey(directory, setting, "0")).hasSize(UPDATES);
    }

    private List<String> countsOfOneKey(Path directory, String... settings) throws InterruptedException {
        builder.stream("in")
                .groupByKey()
                .count()
                .toStream()
                .mapValues(String::valueOf)
                .to("out");
        try (AppHarness harness = withInput(directory)) {
            harness.write("in", Collections.nCopies(2 * UPDATES, "x").toArray(String[]::new));
            harness.runToEnd(builder.build(), settings);
            return harness.read("out");
        }
    }

    @Test
    void ids_nameTopicsDirectoriesAndThreads(@TempDir Path directory) throws InterruptedException {
        try (AppHarness harness = withInput(directory);
                StreamsApp app = harness.app(
                        table(),
                        harness.settings(
                                "bootstrap.servers",
                                harness.address(),
                                "application.id",
                                "shop",
                                "client.id",
                                "till",
                                "state.dir",
                                directory.resolve("other").toString()))) {
            app.start();
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();

            assertThat(harness.log().topics().names()).contains("shop-rows-changelog");
            assertThat(directory.resolve("other/shop/0_0")).isDirectory();
            assertThat(app.metadataForLocalThreads())
                    .extracting(ThreadMetadata::threadName)
                    .containsExactly("till-worker-1");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "no POSIX permissions")
    void groupWriteAccess_setsThePermissionsOfTheStateDirectory(boolean isAllowed, @TempDir Path directory)
            throws Exception {
        try (AppHarness harness = withInput(directory)) {
            harness.runToEnd(table(), "allow.os.group.write.access", Boolean.toString(isAllowed));
        }

        assertThat(Files.getPosixFilePermissions(directory.resolve("app")).contains(PosixFilePermission.GROUP_WRITE))
                .isEqualTo(isAllowed);
    }

    @Test
    void maxAgeOfState_deletesOlderStateAtTheStart(@TempDir Path directory) throws Exception {
        Topology topology = table();
        try (AppHarness harness = withInput(directory)) {
            harness.runToEnd(topology);
            Path unused = Files.move(directory.resolve("app/0_0"), directory.resolve("app/7_0"));
            setLastWrite(unused, Instant.now().minus(Duration.ofDays(2)));

            harness.runToEnd(topology, "state.cleanup.dir.max.age.ms", millis(Duration.ofDays(3)));
            assertThat(unused).exists();

            harness.runToEnd(topology, "state.cleanup.dir.max.age.ms", millis(Duration.ofDays(1)));
            assertThat(unused).doesNotExist();
        }
    }

    private static void setLastWrite(Path directory, Instant time) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                Files.setLastModifiedTime(file, FileTime.from(time));
            }
        }
    }

    @Test
    void metricsSamples_setThePeriodOfARate(@TempDir Path directory) throws InterruptedException {
        builder.stream("in").to("out");
        try (AppHarness harness = withInput(directory);
                StreamsApp app = harness.app(
                        builder.build(),
                        harness.settings("metrics.num.samples", "5", "metrics.sample.window.ms", "1000000"))) {
            harness.write("in", "key", "value");
            app.start();

            // A new rate covers all samples but one.
            await().atMost(AppHarness.LONG).until(() -> taskMetric(app, "process-rate"), rate -> rate == 1 / 4_000.0);
        }
    }

    @Test
    void otherMetricsVersionThanTheLatest_isRefused(@TempDir Path directory) {
        assertThatThrownBy(() -> new StreamsConfig(settings(directory, "built.in.metrics.version", "0.10.0-2.4")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("built.in.metrics.version");
    }

    @Test
    void pollMs_isTheTimeoutOfAnIdleWorkersPoll(@TempDir Path directory) {
        Set<Object> timeouts = ConcurrentHashMap.newKeySet();
        builder.stream("in").to("out");
        try (AppHarness harness = withInput(directory);
                var app = new StreamsApp(builder.build(), harness.settings("poll.ms", "137"), noting(timeouts))) {
            app.start();

            await().atMost(AppHarness.LONG).until(() -> timeouts.contains(Duration.ofMillis(137)));
        }
    }

    private static LogProvider noting(Set<Object> pollTimeouts) {
        Proxies.Interceptor ofReader = (method, arguments, call) -> {
            if (method.equals("poll")) {
                pollTimeouts.add(arguments[0]);
            }
            return call.get();
        };
        Proxies.Interceptor ofClient = (method, arguments, call) -> method.equals("openReader")
                ? Proxies.around(LogReader.class, (LogReader) call.get(), ofReader)
                : call.get();
        return Proxies.around(
                LogProvider.class,
                LogProviders.installed(),
                (method, arguments, call) -> method.equals("open")
                        ? Proxies.around(EngineLog.class, (EngineLog) call.get(), ofClient)
                        : call.get());
    }

    @Test
    void bufferedRecords_limitWhatAWaitingTaskFetches(@TempDir Path directory) {
        builder.stream(List.of("in", "empty")).to("out");
        try (AppHarness harness = withInput(directory);
                StreamsApp app = harness.app(
                        builder.build(),
                        harness.settings(
                                "buffered.records.per.partition", "4", // three records are more than half
                                "max.task.idle.ms", millis(Duration.ofHours(1)),
                                "poll.ms", "5"))) {
            harness.createTopic("empty", 1);
            harness.write("in", "a", "1", "b", "2", "c", "3");
            app.start();
            await().atMost(AppHarness.LONG).until(() -> taskMetric(app, "active-buffer-count") >= 2);
            double buffered = taskMetric(app, "active-buffer-count");

            harness.write("in", "d", "4");
            double polls = metric(app, "stream-thread-metrics", "poll-total");
            await().atMost(AppHarness.LONG)
                    .until(() -> metric(app, "stream-thread-metrics", "poll-total") > polls + 20);

            assertThat(taskMetric(app, "active-buffer-count")).isEqualTo(buffered);
            assertThat(harness.read("out")).isEmpty();
        }
    }

    @Test
    void listSerdeSettings_configureTheDefaultSerdes(@TempDir Path directory) {
        List<Object> seen = new ArrayList<>();
        builder.stream("in").foreach((key, value) -> seen.addAll(List.of(key, value)));
        Properties settings = settings(
                directory,
                "default.key.serde",
                Serdes.ListSerde.class,
                "default.list.key.serde.type",
                LinkedList.class,
                "default.list.key.serde.inner",
                Serdes.IntegerSerde.class,
                "default.value.serde",
                Serdes.ListSerde.class,
                "default.list.value.serde.type",
                ArrayList.class,
                "default.list.value.serde.inner",
                Serdes.StringSerde.class);
        try (var driver = new TopologyTestDriver(builder.build(), settings)) {
            driver.createInputTopic(
                            "in",
                            new ListSerializer<>(new IntegerSerializer()),
                            new ListSerializer<>(new StringSerializer()))
                    .pipeInput(List.of(1, 2), List.of("a"));
        }

        assertThat(seen)
                .containsExactly(List.of(1, 2), List.of("a"))
                .hasExactlyElementsOfTypes(LinkedList.class, ArrayList.class);
    }

    @Test
    void windowedSerdeSettings_configureTheDefaultSerde(@TempDir Path directory) {
        List<Object> keys = new ArrayList<>();
        builder.stream("in").foreach((key, value) -> keys.add(key));
        Properties settings = settings(
                directory,
                "default.key.serde",
                WindowedSerdes.TimeWindowedSerde.class,
                "windowed.inner.class.serde",
                Serdes.StringSerde.class.getName(),
                "window.size.ms",
                70L);
        try (var driver = new TopologyTestDriver(builder.build(), settings)) {
            driver.createInputTopic("in", new TimeWindowedSerializer<>(new StringSerializer()), new StringSerializer())
                    .pipeInput(new Windowed<>("key", new TimeWindow(100, 101)), "value");
        }

        assertThat(keys).containsExactly(new Windowed<>("key", new TimeWindow(100, 170)));
    }

    @Test
    void defaultTimestampExtractor_givesRecordsTheirTime(@TempDir Path directory) throws InterruptedException {
        builder.stream("in").to("out");
        try (AppHarness harness = withInput(directory)) {
            harness.write("in", "key", "42");

            harness.runToEnd(builder.build(), "default.timestamp.extractor", FromValue.class.getName());

            assertThat(harness.read("out")).containsExactly("key=42@42");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"deserialization.exception.handler", "default.deserialization.exception.handler"})
    void deserializationHandler_skipsARecord(String setting, @TempDir Path directory) throws InterruptedException {
        builder.stream("in", Consumed.with(Serdes.String(), Serdes.Integer())).to("out", withIntegers());
        try (AppHarness harness = withInput(directory)) {
            harness.write("in", "short", "x", "fits", "four");

            harness.runToEnd(builder.build(), setting, LogAndContinueExceptionHandler.class.getName());

            assertThat(harness.read("out")).containsExactly("fits=four@1");
        }
    }

    private static Produced<String, Integer> withIntegers() {
        return Produced.with(Serdes.String(), Serdes.Integer());
    }

    @ParameterizedTest
    @ValueSource(strings = {"production.exception.handler", "default.production.exception.handler"})
    void productionHandler_skipsARecord(String setting, @TempDir Path directory) throws InterruptedException {
        builder.<String, String>stream("in")
                .mapValues(value -> value.isEmpty() ? "x".repeat(2 << 20) : value)
                .to("out");
        try (AppHarness harness = withInput(directory)) {
            harness.write("in", "large", "", "fits", "x");

            harness.runToEnd(builder.build(), setting, Resuming.class.getName());

            assertThat(harness.read("out")).containsExactly("fits=x@1");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"in_memory", "rocksDB"})
    void defaultDslStore_choosesTheStoresOfATopologyConfig(String type, @TempDir Path directory) {
        Properties settings = settings(directory, "default.dsl.store", type);
        var configured = new StreamsBuilder(new TopologyConfig(new StreamsConfig(settings)));
        configured.table("in", Materialized.as("rows"));

        try (var driver = new TopologyTestDriver(configured.build(), settings)) {
            assertThat(driver.getKeyValueStore("rows").persistent()).isEqualTo(type.equals("rocksDB"));
        }
    }

    private Topology table() {
        builder.table("in", Materialized.as("rows"));
        return builder.build();
    }

    private static AppHarness withInput(Path directory) {
        var harness = new AppHarness(directory);
        harness.createTopic("in", 1);
        return harness;
    }

    private static Properties settings(Path directory, Object... more) {
        var settings = new Properties();
        settings.putAll(Map.of(
                "application.id",
                "app",
                "bootstrap.servers",
                "memory:unused",
                "state.dir",
                directory.toString(),
                "default.key.serde",
                Serdes.StringSerde.class,
                "default.value.serde",
                Serdes.StringSerde.class));
        for (int index = 0; index < more.length; index += 2) {
            settings.put(more[index], more[index + 1]);
        }
        return settings;
    }

    private static String millis(Duration duration) {
        return Long.toString(duration.toMillis());
    }

    private static double taskMetric(StreamsApp app, String name) {
        return metric(app, "stream-task-metrics", name);
    }

    private static double metric(StreamsApp app, String group, String name) {
        return app.metrics().values().stream()
                .filter(metric -> metric.metricName().group().equals(group)
                        && metric.metricName().name().equals(name))
                .mapToDouble(metric -> ((Number) metric.metricValue()).doubleValue())
                .sum();
    }

    public static final class FromValue implements TimestampExtractor {
        @Override
        public long extract(ConsumerRecord<Object, Object> record, long partitionTime) {
            return Long.parseLong((String) record.value());
        }
    }

    public static final class Resuming implements ProductionExceptionHandler {
        @Override
        public Response handleError(
                ErrorHandlerContext context, ProducerRecord<byte[], byte[]> record, Exception exception) {
            return Response.resume();
        }
    }
}
