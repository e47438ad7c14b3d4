package io.streamwright.runtime;

import static io.streamwright.runtime.AppHarness.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.streamwright.StoreQueryParameters;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.errors.ErrorHandlerContext;
import io.streamwright.errors.IncompatibleDeploymentException;
import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.errors.InvalidStateStorePartitionException;
import io.streamwright.errors.LogAndContinueExceptionHandler;
import io.streamwright.errors.ProductionExceptionHandler;
import io.streamwright.errors.StreamsException;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.errors.TopologyException;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.client.LogProviders;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.StreamsApp.State;
import io.streamwright.settings.Strictness;
import io.streamwright.state.BuiltInDslStoreSuppliers;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.QueryableStoreTypes;
import io.streamwright.state.ReadOnlyKeyValueStore;
import io.streamwright.state.ReadOnlyWindowStore;
import io.streamwright.state.RocksDBConfigSetter;
import io.streamwright.testing.KafkaNames;
import io.streamwright.testing.LongRuns;
import io.streamwright.testing.Warnings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Cache;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.WriteBufferManager;

/** Applications that Kafka Streams runs, and that a strict application refuses. */
@KafkaNames.Replacement
@Tag("slow")
final class UnderKafkaNamesTest {
    private final StreamsBuilder builder = new StreamsBuilder();

    @Test
    void nodesWithoutSerdes_warnAndFailOnlyAtTheirFirstRecord(@TempDir Path directory) throws InterruptedException {
        KStream<String, String> untyped = builder.stream("untyped");
        untyped.groupBy((key, value) -> value)
                .windowedBy(TimeWindows.ofSizeWithNoGrace(LONG))
                .count()
                .toStream()
                .to("counts");
        untyped.leftJoin(
                untyped.mapValues(value -> value),
                (left, right) -> left,
                JoinWindows.ofTimeDifferenceWithNoGrace(LONG));
        builder.stream("in", Consumed.with(Serdes.String(), Serdes.String()))
                .to("out", Produced.with(Serdes.String(), Serdes.String()));
        try (var harness = withInput(directory)) {
            harness.createTopic("untyped", 1);
            Properties settings = harness.settings(
                    "deserialization.exception.handler", LogAndContinueExceptionHandler.class.getName());
            settings.remove("default.key.serde");
            settings.remove("default.value.serde");
            assertThat(Warnings.of(
                            Strictness.class,
                            () -> harness.app(builder.build(), settings).close()))
                    .singleElement()
                    .asString()
                    .contains("serdes are missing");

            try (StreamsApp app = harness.app(builder.build(), settings)) {
                app.start();
                assertThat(app.awaitCaughtUp(LONG)).isTrue();
                assertThat(harness.read("out")).containsExactly("a=1@0");

                harness.write("untyped", "k", "v");
                assertThat(AppHarness.awaitFailure(app))
                        .hasMessageContaining("set default.key.serde")
                        .hasRootCauseInstanceOf(ConfigException.class);
            }

            settings.put(StreamsConfig.STRICT_CONFIG, "true");
            assertThatThrownBy(() -> harness.app(builder.build(), settings)).isInstanceOf(TopologyException.class);
        }
    }

    @Test
    void missingOutputTopicWithoutRecords_runsUnlessStrict(@TempDir Path directory) throws InterruptedException {
        builder.stream("in").filter((key, value) -> false).to("missing");
        try (var harness = withInput(directory)) {
            harness.runToEnd(builder.build(), "embedded.auto.create.topics", "false");

            assertThatThrownBy(() -> harness.runToEnd(
                            builder.build(),
                            "embedded.auto.create.topics",
                            "false",
                            StreamsConfig.STRICT_CONFIG,
                            "true"))
                    .hasMessageContaining("output topic missing does not exist");
        }
    }

    @Test
    void outputTopicIsMissing_productionHandlerGetsTheProducersTimeout(@TempDir Path directory)
            throws InterruptedException {
        KStream<String, String> in = builder.stream("in");
        in.to("missing");
        in.to("present");
        try (var harness = new AppHarness(directory)) {
            harness.createTopic("in", 1);
            harness.createTopic("present", 1);
            harness.write("in", "a", "1");

            harness.runToEnd(
                    builder.build(),
                    "embedded.auto.create.topics",
                    "false",
                    StreamsConfig.PRODUCTION_EXCEPTION_HANDLER_CLASS_CONFIG,
                    DropIfTopicIsMissing.class.getName());

            assertThat(harness.read("present")).containsExactly("a=1@0");
        }
    }

    /** Recognizes a missing topic by the exceptions of Kafka's producer. */
    public static final class DropIfTopicIsMissing implements ProductionExceptionHandler {
        @Override
        public Response handleError(
                ErrorHandlerContext context, ProducerRecord<byte[], byte[]> record, Exception error) {
            return error instanceof TimeoutException && error.getCause() instanceof UnknownTopicOrPartitionException
                    ? Response.resume()
                    : Response.fail();
        }
    }

    @Test
    @Tag("broker")
    @LongRuns.Only
    void brokerCreatesTopicsOnDemand_writtenTopicsAreCreated(@TempDir Path directory) throws InterruptedException {
        KStream<String, String> in = builder.stream(Pattern.compile("in"));
        in.to("out");
        in.to((key, value, context) -> "for-" + key);
        in.filter((key, value) -> false).to("unused");
        try (var broker = KafkaBroker.start(Map.of("num.partitions", "3"));
                var harness = new AppHarness(directory, LogProviders.installed(), broker.address());
                StreamsApp app = harness.app(builder.build(), harness.settings("metadata.max.age.ms", "500"))) {
            app.start();
            await().atMost(LONG.multipliedBy(2)).until(app::state, State.RUNNING::equals);
            harness.createTopic("in", 1);
            harness.write("in", "a", "1");

            await().atMost(LONG).until(() -> harness.log().topics().names().contains("for-a"));
            assertThat(app.awaitCaughtUp(LONG)).isTrue();

            assertThat(harness.log().topics().partitionCounts(Set.of("out", "for-a", "unused")))
                    .isEqualTo(Map.of("out", 3, "for-a", 3));
            assertThat(harness.read("out")).containsExactly("a=1@0").isEqualTo(harness.read("for-a"));
        }
    }

    @Test
    void patternMatchesNoTopicYet_readsTheFirstOne(@TempDir Path directory) {
        builder.stream(Pattern.compile("later-.*")).to("out");
        try (var harness = withInput(directory);
                StreamsApp app = harness.app(builder.build(), harness.settings())) {
            app.start();
            await().atMost(LONG).until(app::state, State.RUNNING::equals);

            harness.createTopic("later-1", 2);
            harness.write("later-1", "b", "2");

            await().atMost(LONG).until(() -> harness.read("out"), List.of("b=2@0")::equals);
        }
    }

    @Test
    void inputDeletedBeyondTheCommittedOffset_stopsUntilAResetPolicyIsSet(@TempDir Path directory)
            throws InterruptedException {
        builder.stream("in").to("out");
        try (var harness = withInput(directory)) {
            harness.runToEnd(builder.build());
            harness.write("in", "b", "2", "c", "3", "d", "4");
            harness.log().topics().deleteRecordsBefore(Map.of(new TopicPartition("in", 0), 4L));
            try (StreamsApp stopped = harness.app(builder.build(), harness.settings())) {
                stopped.start();
                assertThat(AppHarness.awaitFailure(stopped)).hasMessageContaining("the records between are lost");
            }

            try (StreamsApp app = harness.app(builder.build(), harness.settings("auto.offset.reset", "earliest"))) {
                app.start();

                await().atMost(LONG).until(() -> harness.read("out"), List.of("a=1@0", "d=4@2")::equals);
                assertThat(app.metrics().values())
                        .filteredOn(metric -> metric.metricName().name().equals("lost-offsets-total"))
                        .map(metric -> ((Number) metric.metricValue()).longValue())
                        .containsExactly(2L);
            }
        }
    }

    @Test
    void atLeastOnceWithALongCommitInterval_outputAndQueriesDoNotWaitForIt(@TempDir Path directory) {
        builder.table("in", Materialized.as("rows")).toStream().to("out");
        try (var harness = withInput(directory);
                StreamsApp app = harness.app(builder.build(), harness.settings("commit.interval.ms", "600000"))) {
            app.start();

            await().atMost(LONG).until(() -> harness.read("out"), List.of("a=1@0")::equals);
            await().atMost(LONG)
                    .until(
                            () -> app.store(StoreQueryParameters.fromNameAndType(
                                            "rows", QueryableStoreTypes.keyValueStore()))
                                    .get("a"),
                            "1"::equals);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "at_least_once, 30000, 10000, 200",
        "at_least_once, 50, 10000, 50",
        "exactly_once_v2, 5000, 10000, 5000",
        "exactly_once_v2, 5000, 5000, 2500"
    })
    void commitInterval_dependsOnTheGuarantee(String guarantee, long intervalMs, int timeoutMs, long expectedMs) {
        var config = new StreamsConfig(Map.of(
                "application.id",
                "app",
                "bootstrap.servers",
                "memory:log",
                "processing.guarantee",
                guarantee,
                "commit.interval.ms",
                intervalMs,
                "transaction.timeout.ms",
                timeoutMs));

        assertThat(config.commitLimits().commitIntervalMs()).isEqualTo(expectedMs);
    }

    @Test
    void fieldThatTheBinderReadsByReflection_exists(@TempDir Path directory) {
        builder.table("in", Materialized.as("rows"));
        try (var harness = withInput(directory);
                StreamsApp app = harness.app(builder.build(), harness.settings())) {
            assertThat(app).extracting("topologyMetadata").isInstanceOfSatisfying(StoreSources.class, sources -> {
                assertThat(sources.sourceTopicsForStore("rows")).containsExactly("in");
                assertThat(sources.sourceTopicsForStore("other")).isEmpty();
            });
        }
    }

    @Test
    void moreThreadsThanTasks_allExistAndCanBeRemoved(@TempDir Path directory) throws InterruptedException {
        builder.stream("in").to("out");
        try (var harness = withInput(directory);
                StreamsApp app = harness.app(builder.build(), harness.settings("num.stream.threads", "4"))) {
            app.start();

            assertThat(app.removeStreamThread()).isPresent();

            assertThat(app.awaitCaughtUp(LONG)).isTrue();
            assertThat(app.metadataForLocalThreads()).hasSize(3);
        }
    }

    @Test
    void configSetterUsesObjectsThatItHasClosed_theyAreIgnored(@TempDir Path directory) throws InterruptedException {
        builder.table("in", Materialized.as("rows")).toStream().to("out");
        try (var harness = withInput(directory)) {
            harness.runToEnd(builder.build(), "rocksdb.config.setter", ClosedObjects.class.getName());

            assertThat(harness.read("out")).containsExactly("a=1@0");
        }
    }

    public static final class ClosedObjects implements RocksDBConfigSetter {
        @Override
        public void setConfig(String store, Options options, Map<String, Object> configs) {
            var table = (BlockBasedTableConfig) options.tableFormatConfig();
            Cache cache = new LRUCache(1 << 20);
            var buffers = new WriteBufferManager(1 << 20, cache);
            buffers.close();
            cache.close();
            table.filterPolicy().close();
            options.setWriteBufferManager(buffers).setRowCache(cache).setTableFormatConfig(table.setBlockCache(cache));
        }

        @Override
        public void close(String store, Options options) {
            options.close();
        }
    }

    @Test
    void everySettingThatKafkaStreamsAccepts_isAccepted() {
        Set<String> names =
                new TreeSet<>(org.apache.kafka.streams.StreamsConfig.configDef().names());
        names.remove("application.id");
        for (String name : names) {
            for (Object value : Arrays.asList(-2, 0, "", "a b", null, Object.class)) {
                Map<String, Object> settings =
                        new HashMap<>(Map.of("application.id", "app", "bootstrap.servers", "localhost:1"));
                settings.put(name, value);
                if (catchThrowable(() -> new org.apache.kafka.streams.StreamsConfig(settings)) == null) {
                    assertThatCode(() -> new StreamsConfig(settings)).doesNotThrowAnyException();
                }
            }
        }
    }

    @Test
    void strictBySystemProperty_callsWithoutSettingsThrow() {
        System.setProperty(StreamsConfig.STRICT_CONFIG, "true");
        try {
            assertThatThrownBy(() -> Suppressed.BufferConfig.maxRecords(-1))
                    .isInstanceOf(IllegalArgumentException.class);
            assertThat(Strictness.of(Map.of(StreamsConfig.STRICT_CONFIG, false)))
                    .isEqualTo(Strictness.LENIENT);
        } finally {
            System.clearProperty(StreamsConfig.STRICT_CONFIG);
        }
    }

    @Test
    void applicationIdThatNoTopicMayHave_runsWithoutInternalTopics(@TempDir Path directory)
            throws InterruptedException {
        builder.stream("in").to("out");
        try (var harness = withInput(directory)) {
            harness.runToEnd(builder.build(), "application.id", "my app");

            assertThat(harness.read("out")).containsExactly("a=1@0");
        }
    }

    @Test
    void userCodeThrows_theHandlerGetsAPlainStreamsExceptionOrTheError(@TempDir Path directory) {
        var exception = new IllegalStateException();
        var error = new AssertionError();
        List<Throwable> handled = new CopyOnWriteArrayList<>();
        builder.stream("in").foreach((key, value) -> {
            if (handled.isEmpty()) {
                throw exception;
            }
            throw error;
        });
        try (var harness = withInput(directory);
                StreamsApp app = harness.app(builder.build(), harness.settings())) {
            app.setUncaughtExceptionHandler(failure -> {
                handled.add(failure);
                return handled.size() == 1
                        ? StreamThreadExceptionResponse.REPLACE_THREAD
                        : StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
            });
            app.start();
            await().atMost(LONG).until(app::state, State.ERROR::equals);
        }

        assertThat(handled.get(0))
                .isExactlyInstanceOf(StreamsException.class)
                .cause()
                .isSameAs(exception);
        assertThat(((StreamsException) handled.get(0)).taskId()).contains(new TaskId(0, 0));
        assertThat(handled.get(1)).isSameAs(error);
    }

    @Test
    void noBrokerResponds_waitsBeyondTheTimeoutsUntilClosed(@TempDir Path directory) throws IOException {
        builder.stream("in").to("out");
        try (var harness = withInput(directory);
                var refusing = new Socket()) {
            refusing.bind(new InetSocketAddress("localhost", 0));
            StreamsApp app = harness.app(
                    builder.build(),
                    harness.settings(
                            "bootstrap.servers",
                            "localhost:" + refusing.getLocalPort(),
                            "task.timeout.ms",
                            "0",
                            "default.api.timeout.ms",
                            "100",
                            "request.timeout.ms",
                            "100"));

            Warnings.infoOf(Strictness.class, log -> {
                app.start();
                await().atMost(LONG).until(() -> log.get().contains("=true: no broker responds"));
            });

            assertThat(app.state()).isEqualTo(State.REBALANCING);
            assertThat(app.metrics().values())
                    .filteredOn(metric -> metric.metricValue() != null)
                    .map(metric -> metric.metricName().group() + " "
                            + metric.metricName().name())
                    .contains("consumer-coordinator-metrics join-total", "producer-metrics incoming-byte-total");
            assertThat(app.close(LONG)).isTrue();
            assertThat(app.state()).isEqualTo(State.NOT_RUNNING);
        }
    }

    @Test
    void patternOfAStoreMatchesNoTopicYet_waitsForTheFirstOne(@TempDir Path directory) {
        builder.<String, String>stream(Pattern.compile("later"))
                .groupByKey()
                .reduce(String::concat)
                .toStream()
                .to("out");
        try (var harness = withInput(directory);
                StreamsApp app = harness.app(builder.build(), harness.settings())) {
            app.start();

            harness.createTopic("later", 2);
            harness.write("later", "b", "2");

            await().atMost(LONG).until(app::state, State.RUNNING::equals);
            await().atMost(LONG).until(() -> harness.read("out"), List.of("b=2@0")::equals);
        }
    }

    @Test
    void stateDirectory_existsBeforeTheStartAndAfterCleanUp(@TempDir Path directory) throws IOException {
        builder.table("in", Materialized.as("rows"));
        try (var harness = withInput(directory);
                StreamsApp app = harness.app(builder.build(), harness.settings())) {
            Files.createDirectory(directory.resolve("app/0_0"));

            app.cleanUp();

            assertThat(directory.resolve("app")).isEmptyDirectory();
        }
    }

    @Test
    void storeOfAWrongTypeOrPartition_failsOnlyWhenItIsRead(@TempDir Path directory) throws InterruptedException {
        builder.table("in", Materialized.as("rows"));
        try (var harness = withInput(directory);
                StreamsApp app = harness.app(builder.build(), harness.settings())) {
            app.start();
            assertThat(app.awaitCaughtUp(LONG)).isTrue();

            ReadOnlyKeyValueStore<Object, Object> elsewhere =
                    app.store(StoreQueryParameters.fromNameAndType("rows", QueryableStoreTypes.keyValueStore())
                            .withPartition(5));
            ReadOnlyWindowStore<Object, Object> windows =
                    app.store(StoreQueryParameters.fromNameAndType("rows", QueryableStoreTypes.windowStore()));

            assertThatThrownBy(() -> elsewhere.get("a")).isInstanceOf(InvalidStateStorePartitionException.class);
            assertThatThrownBy(windows::all).isInstanceOf(InvalidStateStoreException.class);
        }
    }

    @Test
    void renamedTable_isRefusedUnlessAccepted(@TempDir Path directory) throws InterruptedException {
        builder.table("in", Materialized.as("rows"));
        var next = new StreamsBuilder();
        next.table("in", Materialized.as("renamed"));
        try (var harness = withInput(directory)) {
            harness.runToEnd(builder.build());

            assertThatThrownBy(() -> harness.runToEnd(next.build()))
                    .hasCauseInstanceOf(IncompatibleDeploymentException.class);
            harness.runToEnd(next.build(), StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG, "state:renamed");
        }
    }

    @Test
    void peekIsInsertedBeforeAnUnnamedSum_isRefusedUntilTheStoreHasItsOldName(@TempDir Path directory)
            throws InterruptedException {
        String oldName = "KSTREAM-AGGREGATE-STATE-STORE-0000000001";
        try (var harness = withInput(directory)) {
            harness.write("in", "a", "29");
            harness.runToEnd(sum(in -> in, null, Serdes.Long(), Long::valueOf));
            harness.runToEnd(sum(in -> in, null, Serdes.Long(), Long::valueOf));
            harness.write("in", "a", "1");
            UnaryOperator<KStream<String, String>> peek = in -> in.peek((_, _) -> {});

            assertThatThrownBy(() -> harness.runToEnd(sum(peek, null, Serdes.Long(), Long::valueOf)))
                    .cause()
                    .isInstanceOf(IncompatibleDeploymentException.class)
                    .hasMessageContaining(oldName);
            harness.runToEnd(sum(peek, oldName, Serdes.Long(), Long::valueOf));

            assertThat(harness.read("out").getLast()).startsWith("a=31@");
        }
    }

    @Test
    void serdeOfASumChanges_isRefusedButAPeekIsNot(@TempDir Path directory) throws InterruptedException {
        try (var harness = withInput(directory)) {
            harness.write("in", "a", "29");
            harness.runToEnd(sum(in -> in, "sums", Serdes.Long(), Long::valueOf));
            harness.write("in", "a", "1");

            assertThatThrownBy(() -> harness.runToEnd(sum(in -> in, "sums", Serdes.Double(), total -> (double) total)))
                    .cause()
                    .isInstanceOf(IncompatibleDeploymentException.class)
                    .hasMessageContaining("[values:sums]");
            harness.runToEnd(sum(in -> in.peek((_, _) -> {}), "sums", Serdes.Long(), Long::valueOf));

            assertThat(harness.read("out").getLast()).startsWith("a=31@");
        }
    }

    /** The store has a generated name if {@code store} is null. */
    private static <N extends Number> Topology sum(
            UnaryOperator<KStream<String, String>> before, String store, Serde<N> serde, LongFunction<N> asStored) {
        var builder = new StreamsBuilder();
        Materialized<String, N, KeyValueStore<Bytes, byte[]>> sums =
                store == null ? Materialized.with(null, null) : Materialized.as(store);
        before.apply(builder.stream("in"))
                .groupByKey()
                .aggregate(
                        () -> asStored.apply(0),
                        (_, value, total) -> asStored.apply(total.longValue() + Long.parseLong(value)),
                        sums.withValueSerde(serde))
                .toStream()
                .mapValues(total -> Long.toString(total.longValue()))
                .to("out");
        return builder.build();
    }

    @Test
    @Tag("broker")
    @LongRuns.Only
    void brokerCreatesNoTopics_aLateTopicIsWrittenAndAMissingOneGoesToTheHandler(@TempDir Path directory)
            throws IOException, InterruptedException {
        var reached = new CountDownLatch(1);
        builder.<String, String>stream("in")
                .peek((key, value) -> reached.countDown())
                .to((key, value, context) -> key);
        try (var broker = KafkaBroker.start(Map.of());
                var harness = new AppHarness(directory, LogProviders.installed(), broker.address());
                StreamsApp app = harness.app(
                        builder.build(),
                        harness.settings(
                                "max.block.ms",
                                "15000",
                                "state.dir",
                                Files.createFile(directory.resolve("unusable")).toString(),
                                "num.stream.threads",
                                "2",
                                "production.exception.handler",
                                Skipping.class.getName()))) {
            harness.createTopic("in", 1);
            harness.write("in", "late", "1", "never", "2", "never", "3", "late", "4");
            app.start();
            assertThat(app.removeStreamThread()).isPresent();
            assertThat(reached.await(2, TimeUnit.MINUTES)).isTrue();

            harness.createTopic("late", 1);

            assertThat(app.awaitCaughtUp(LONG.multipliedBy(3))).isTrue();
            assertThat(harness.read("late")).containsExactly("late=1@0", "late=4@3");
        }
    }

    public static final class Skipping implements ProductionExceptionHandler {
        @Override
        public ProductionExceptionHandler.Response handleError(
                ErrorHandlerContext context, ProducerRecord<byte[], byte[]> record, Exception error) {
            return ProductionExceptionHandler.Response.resume();
        }
    }

    @Test
    void storesInMemory_needNoDirectory(@TempDir Path directory) throws IOException, InterruptedException {
        builder.stream("in").groupByKey().count(Materialized.as(BuiltInDslStoreSuppliers.IN_MEMORY));
        try (var harness = withInput(directory)) {
            harness.app(builder.build(), harness.settings()).close();
            assertThat(directory).isEmptyDirectory();

            harness.runToEnd(
                    builder.build(),
                    "state.dir",
                    Files.createFile(directory.resolve("file")).toString());
        }
    }

    @Test
    void homeIsNotWritable_theDefaultStateDirectoryIsTemporary(@TempDir Path directory) {
        var config = new StreamsConfig(Map.of("application.id", "app", "bootstrap.servers", "localhost:1"));
        String home = System.setProperty("user.home", directory.toString());
        try {
            assertThat(config.stateDirectory()).startsWithRaw(directory);

            System.setProperty("user.home", directory.resolve("missing").toString());
            assertThat(config.stateDirectory().getParent()).hasParentRaw(Path.of(System.getProperty("java.io.tmpdir")));
        } finally {
            System.setProperty("user.home", home);
        }
    }

    private static AppHarness withInput(Path directory) {
        var harness = new AppHarness(directory);
        harness.createTopic("in", 1);
        harness.write("in", "a", "1");
        return harness;
    }
}
