package io.streamwright.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsBuilder;
import io.streamwright.errors.StreamsException;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Joined;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Named;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.kstream.Suppressed;
import io.streamwright.processor.StateStoreContext;
import io.streamwright.processor.To;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.RocksDBConfigSetter;
import io.streamwright.state.Stores;
import io.streamwright.state.WindowStore;
import io.streamwright.store.rocksdb.StoreTableConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.IndexType;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.Statistics;
import org.rocksdb.VectorMemTableConfig;
import org.rocksdb.WriteBufferManager;

/** Programs that have the same outcome on Kafka Streams and on the replacement jars. */
@KafkaNames.BothLibraries
final class AsOnKafkaStreamsTest {
    private final StreamsBuilder builder = new StreamsBuilder();
    private final Properties settings = new Properties();
    private final List<Object> seen = new ArrayList<>();

    AsOnKafkaStreamsTest() {
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
    }

    @ParameterizedTest
    @CsvSource({
        "timestamp, 7",
        "topic, in",
        "partition, 0",
        "offset, 0",
        "taskId, 0_0",
        "currentNode.name, step",
        "recordContext.timestamp, 7",
        "recordMetadata.get.topic, in",
        "recordMetadata.get.timestamp, 7"
    })
    void contextIsReadByReflection_describesTheRecord(String expression, String expected) {
        process(context -> seen.add(evaluate(context, expression)));

        run();

        assertThat(seen).singleElement().hasToString(expected);
    }

    private static Object evaluate(Object root, String expression) {
        Object value = root;
        for (String getter : expression.split("\\.", -1)) {
            try {
                value = value.getClass().getMethod(getter).invoke(value);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }
        return value;
    }

    @Test
    void contextIsCastToTheOtherContextTypes_forwardsWithHeaders() {
        process(context -> {
            var old = (io.streamwright.processor.ProcessorContext) context;
            old.headers().add("added", null);
            old.forward("a", ((StateStoreContext) context).taskId().toString());
            old.forward("b", "later", To.all().withTimestamp(9));
        });

        Headers headers = new RecordHeaders().add("added", null);
        assertThat(run())
                .map(record -> List.of(record.key(), record.value(), record.headers(), record.timestamp()))
                .containsExactly(List.of("a", "0_0", headers, 7L), List.of("b", "later", headers, 9L));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "shared memory",
                "own filter",
                "same cache",
                "no cache",
                "hash index",
                "vector memtable",
                "statistics",
                "bulk load"
            })
    void configSetter_storesWork(String recipe) {
        settings.put("rocksdb.config.setter", Setter.class);
        settings.put("recipe", recipe);
        builder.table("in", Materialized.as("first"))
                .filter((key, value) -> true, Materialized.as("second"))
                .toStream()
                .to("out");

        assertThat(run()).hasSize(1);
    }

    public static final class Setter implements RocksDBConfigSetter {
        private static Cache shared;
        private static WriteBufferManager buffers;

        @Override
        public void setConfig(String store, Options options, Map<String, Object> configs) {
            var table = (StoreTableConfig) options.tableFormatConfig();
            assertThat(table.filterPolicy().isOwningHandle()).isTrue();
            switch ((String) configs.get("recipe")) {
                case "shared memory" -> {
                    if (shared == null) {
                        shared = new LRUCache(8 << 20);
                        buffers = new WriteBufferManager(4 << 20, shared);
                    }
                    table.blockCache().close();
                    table.setBlockCache(shared);
                    options.setWriteBufferManager(buffers);
                }
                case "own filter" -> {
                    table.filterPolicy().close();
                    table.setFilterPolicy(new BloomFilter(12));
                }
                case "same cache" -> table.setBlockCache(Objects.requireNonNull(table.blockCache()));
                case "no cache" -> table.setNoBlockCache(true);
                case "hash index" -> {
                    options.useFixedLengthPrefixExtractor(1);
                    table.setIndexType(IndexType.kHashSearch);
                }
                case "vector memtable" ->
                    options.setAllowConcurrentMemtableWrite(false).setMemTableConfig(new VectorMemTableConfig());
                case "statistics" -> {
                    try (var statistics = new Statistics()) {
                        options.setStatistics(statistics);
                    }
                }
                default -> options.prepareForBulkLoad().setIncreaseParallelism(2);
            }
            options.setTableFormatConfig(table);
        }

        @Override
        public void close(String store, Options options) {
            ((StoreTableConfig) options.tableFormatConfig()).filterPolicy().close();
        }
    }

    @Test
    void processorCatchesAFailureOfForward_continues() {
        step(context -> {
                    try {
                        context.forward(new Record<>("k", "no number", 1));
                    } catch (StreamsException e) {
                        context.forward(new Record<>(e.getCause().getClass().getSimpleName(), "1", 1));
                    }
                })
                .filter((key, value) -> Integer.parseInt(value) > 0)
                .to("out");

        assertThat(run()).map(TestRecord::key).containsExactly("NumberFormatException");
    }

    @Test
    void processorCatchesAFailureBehindAnUncachedReduce_eachAttemptCounts() {
        settings.put("statestore.cache.max.bytes", 0);
        builder.<String, String>stream("in")
                .processValues(() -> new ContextualFixedKeyProcessor<String, String, String>() {
                    @Override
                    public void process(FixedKeyRecord<String, String> record) {
                        for (String value : List.of("a", "b", "c")) {
                            try {
                                context().forward(record.withValue(value));
                            } catch (StreamsException e) {
                                seen.add(value);
                            }
                        }
                    }
                })
                .groupByKey()
                .reduce(String::concat)
                .toStream()
                .filter((key, value) -> 1 / (value.length() / 3) > 0)
                .to("out");

        assertThat(run()).map(TestRecord::value).containsExactly("abc");
        assertThat(seen).containsExactly("a", "b");
    }

    @Test
    void processorUsesTheContextOfAnother_forwardsToItsOwnChildren() {
        var first = new AtomicReference<ProcessorContext<String, String>>();
        step(context -> {
                    first.set(context);
                    context.forward(new Record<>("k", "first", 1));
                })
                .process(() -> record -> first.get().forward(record.withValue("second")))
                .to("out");

        assertThat(run()).map(TestRecord::value).containsExactly("second");
    }

    @Test
    void processorForwardsInClose_closes() {
        builder.<String, String>stream("in")
                .process(() -> new ContextualProcessor<String, String, String, String>() {
                    @Override
                    public void process(Record<String, String> record) {}

                    @Override
                    public void close() {
                        context().forward(new Record<>("k", "last", 1));
                        seen.add("closed");
                    }
                })
                .to("out");

        run();

        assertThat(seen).containsExactly("closed");
    }

    @Test
    void driverIsUsedByOneThreadAfterAnother_works() {
        builder.table("in", Materialized.as("rows")).toStream().repartition().to("out");
        settings.putIfAbsent("state.dir", KafkaNames.STATE_DIR);
        try (var driver = new TopologyTestDriver(builder.build(), settings)) {
            input(driver).pipeInput("a", "1");
            CompletableFuture.runAsync(() -> {
                        input(driver).pipeInput("b", "2");
                        seen.add(driver.getKeyValueStore("rows").get("b"));
                    })
                    .join();
            input(driver).pipeInput("c", "3");

            assertThat(seen).containsExactly("2");
            assertThat(output(driver).readValuesToList()).containsExactly("1", "2", "3");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "large record",
                "empty topic",
                "illegal topic",
                "illegal topic setting",
                "negative suppression",
                "negative buffer",
                "null buffer",
                "negative grace",
                "no partitions",
                "pattern over global topic",
                "foreign global table",
                "context before init",
                "window before the epoch"
            })
    void questionableTopology_runs(String mistake) {
        KStream<String, String> in = builder.stream("in");
        Duration negative = Duration.ofMillis(-1);
        Duration day = Duration.ofDays(1);
        switch (mistake) {
            case "large record" -> in.mapValues(value -> value.repeat(3 << 20)).repartition();
            case "empty topic" -> in.to("");
            case "illegal topic" -> in.to((key, value, context) -> "a b");
            case "illegal topic setting" ->
                in.toTable(Materialized.<String, String, KeyValueStore<Bytes, byte[]>>as("rows")
                        .withLoggingEnabled(Map.of("retention.ms", "1d")));
            case "negative suppression" ->
                in.toTable().suppress(Suppressed.untilTimeLimit(negative, Suppressed.BufferConfig.unbounded()));
            case "negative buffer" ->
                in.toTable().suppress(Suppressed.untilTimeLimit(day, Suppressed.BufferConfig.maxRecords(-1)));
            case "null buffer" -> in.toTable().suppress(Suppressed.untilTimeLimit(day, null));
            case "negative grace" ->
                in.leftJoin(
                        builder.table("rows", Materialized.as(Stores.persistentVersionedKeyValueStore("rows", day))),
                        (left, right) -> left,
                        Joined.<String, String, String>as("join").withGracePeriod(negative));
            case "no partitions" -> in.repartition(Repartitioned.numberOfPartitions(0));
            case "pattern over global topic" -> {
                builder.globalTable("rows");
                builder.stream(Pattern.compile("row."));
            }
            case "foreign global table" -> {
                builder.globalTable("rows", Materialized.as("rows"));
                in.leftJoin(
                        new StreamsBuilder().globalTable("rows", Materialized.as("rows")),
                        (key, value) -> key,
                        (left, right) -> left);
            }
            case "context before init" ->
                in.process(() -> new ContextualProcessor<String, String, Void, Void>() {
                    private final Object early = context();

                    @Override
                    public void process(Record<String, String> record) {
                        assertThat(early).isNull();
                    }
                });
            default -> {
                builder.addStateStore(
                        Stores.windowStoreBuilder(Stores.inMemoryWindowStore("windows", day, day, false), null, null));
                step(
                        context -> context.<WindowStore<String, String>>getStateStore("windows")
                                .put("k", "v", -5),
                        "windows");
            }
        }
        in.to("out");

        assertThat(run()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "num.stream.threads, 0",
        "buffered.records.per.partition, 0",
        "connections.max.idle.ms, -1",
        "replication.factor, 0",
        "errors.dead.letter.queue.topic.name, ''",
        "auto.offset.reset, none",
        "transaction.timeout.ms, 2000000000",
        "ensure.explicit.internal.resource.naming, true",
        "default.value.serde, org.apache.kafka.common.serialization.Serdes$WrapperSerde",
        "default.value.serde, org.apache.kafka.common.serialization.Serdes$ListSerde"
    })
    void questionableSetting_runs(String name, String value) {
        settings.put(name, value);
        builder.stream("in", Consumed.with(Serdes.String(), Serdes.String()))
                .repartition()
                .to("out");

        assertThat(run()).hasSize(1);
    }

    @Test
    void defaultSerdeWithoutSerializer_runsWhileNoRecordNeedsIt() {
        settings.put("default.value.serde", OnlyReading.class);
        builder.stream("in")
                .peek((key, value) -> seen.add(value))
                .filter((key, value) -> false)
                .to("out");

        run();

        assertThat(seen).containsExactly("v");
    }

    public static final class OnlyReading implements Serde<String> {
        @Override
        public Serializer<String> serializer() {
            return null;
        }

        @Override
        public Deserializer<String> deserializer() {
            return new StringDeserializer();
        }
    }

    @Test
    @SuppressWarnings("deprecation") // tests still use it
    void olderMockContextWithoutDirectory_hasNone() {
        assertThat(new LegacyMockProcessorContext().stateDir()).isNull();
    }

    @Test
    void processorThrows_theMessageHasTheWordsThatAlertsMatch() {
        process(context -> {
            throw new IllegalStateException();
        });

        assertThatThrownBy(this::run).hasMessageStartingWith("Exception caught in process");
    }

    private void process(Consumer<ProcessorContext<String, String>> action) {
        step(action).to("out");
    }

    private KStream<String, String> step(Consumer<ProcessorContext<String, String>> action, String... stores) {
        return builder.<String, String>stream("in")
                .process(
                        () -> new ContextualProcessor<String, String, String, String>() {
                            @Override
                            public void process(Record<String, String> record) {
                                action.accept(context());
                            }
                        },
                        Named.as("step"),
                        stores);
    }

    private List<TestRecord<String, String>> run() {
        settings.putIfAbsent("state.dir", KafkaNames.STATE_DIR);
        try (var driver = new TopologyTestDriver(builder.build(), settings)) {
            input(driver).pipeInput("k", "v", 7);
            return output(driver).readRecordsToList();
        }
    }

    private static TestInputTopic<String, String> input(TopologyTestDriver driver) {
        return driver.createInputTopic("in", new StringSerializer(), new StringSerializer());
    }

    private static TestOutputTopic<String, String> output(TopologyTestDriver driver) {
        return driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer());
    }
}
