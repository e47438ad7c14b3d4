package io.streamwright.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.DOUBLE;

import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.TestInputTopic;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.errors.DeserializationExceptionHandler;
import org.apache.kafka.streams.errors.ErrorHandlerContext;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.internals.SessionWindow;
import org.apache.kafka.streams.kstream.internals.TimeWindow;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.api.FixedKeyProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyRecord;
import org.apache.kafka.streams.processor.api.MockProcessorContext;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.internals.ProcessorRecordContext;
import org.apache.kafka.streams.processor.internals.StreamThread;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.RocksDBConfigSetter;
import org.apache.kafka.streams.state.ValueAndTimestamp;
import org.apache.kafka.streams.state.internals.BlockBasedTableConfigWithAccessibleCache;
import org.apache.kafka.streams.state.internals.InMemoryKeyValueStore;
import org.apache.kafka.streams.state.internals.KeyValueStoreBuilder;
import org.apache.kafka.streams.state.internals.RocksDBKeyValueBytesStoreSupplier;
import org.apache.kafka.streams.state.internals.ValueAndTimestampSerde;
import org.apache.kafka.streams.test.TestRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;

/** Code that is compiled against Kafka Streams, and runs on it and on the replacement jars. */
@Tag("both-libraries")
@SuppressWarnings("deprecation") // programs still use these members
final class KafkaStreamsProgramTest {
    private final StreamsBuilder builder = new StreamsBuilder();
    private final Properties settings = new Properties();

    @BeforeEach
    void configure(@TempDir Path directory) {
        settings.put("state.dir", directory.toString());
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
    }

    @Test
    void branchesOfASplit_areInHashOrder() {
        assertThat(builder.stream("in")
                        .split(Named.as("x-"))
                        .branch((key, value) -> true)
                        .defaultBranch()
                        .keySet())
                .containsExactly("x-0", "x-1");
    }

    private TopologyTestDriver driver() {
        return new TopologyTestDriver(builder.build(), settings);
    }

    private static TestInputTopic<String, String> input(TopologyTestDriver driver) {
        return driver.createInputTopic("in", new StringSerializer(), new StringSerializer());
    }

    public static final class OldHandler implements DeserializationExceptionHandler {
        @Override
        public DeserializationHandlerResponse handle(
                ErrorHandlerContext context, ConsumerRecord<byte[], byte[]> record, Exception exception) {
            return DeserializationHandlerResponse.CONTINUE;
        }

        @Override
        public void configure(Map<String, ?> configs) {}
    }

    @Test
    void handlerWithoutHandleError_isCalled() {
        assertSkipsBadRecord(OldHandler.class);
    }

    @Test
    void settingNamesAClassOfKafkaStreams_classIsUsed() {
        assertSkipsBadRecord("org.apache.kafka.streams.errors.LogAndContinueExceptionHandler");
    }

    private void assertSkipsBadRecord(Object handler) {
        settings.put("deserialization.exception.handler", handler);
        builder.stream("in", Consumed.with(Serdes.String(), Serdes.Integer()))
                .mapValues(String::valueOf)
                .to("out", Produced.valueSerde(Serdes.String()));
        try (var driver = driver()) {
            input(driver).pipeInput("k", "too long");
            input(driver).pipeInput("k", "\0\0\0\7");

            assertThat(driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer())
                            .readValuesToList())
                    .containsExactly("7");
        }
    }

    @Test
    void oneDroppedRecordInANewDriver_isSpreadOverASampleWindow() {
        builder.stream("in").groupByKey().count();
        try (var driver = driver()) {
            input(driver).pipeInput(null, "no key");

            assertThat(driver.metrics().entrySet())
                    .filteredOn(metric -> metric.getKey().name().equals("dropped-records-rate"))
                    .map(metric -> (Double) metric.getValue().metricValue())
                    .singleElement(DOUBLE)
                    .isStrictlyBetween(0.0, 1.0 / 29);
        }
    }

    @Test
    void processValuesRemovesAHeader_theNextBranchKeepsIt() {
        KStream<String, String> stream = builder.stream("in");
        stream.processValues(RemoveHeader::new);
        stream.to("out");
        try (var driver = driver()) {
            input(driver).pipeInput(new TestRecord<>("k", "v", new RecordHeaders().add("kept", null)));

            assertThat(driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer())
                            .readRecord()
                            .headers())
                    .hasSize(1);
        }
    }

    @Test
    void oldOffsetReset_isAnEnum() {
        var policies = EnumSet.allOf(Topology.AutoOffsetReset.class);
        builder.stream("in", Consumed.with(Topology.AutoOffsetReset.LATEST));

        Topology topology = builder.build().addSource(Topology.AutoOffsetReset.EARLIEST, "other", "topic");

        assertThat(policies).map(Enum::name).containsExactly("EARLIEST", "LATEST");
        assertThat(Topology.AutoOffsetReset.class.getDeclaringClass()).isEqualTo(Topology.class);
        assertThat(topology.describe().subtopologies()).hasSize(2);
    }

    @Test
    void windowsOfTheInternalPackage_overlap() {
        assertThat(new TimeWindow(0, 10).overlap(new TimeWindow(10, 20))).isFalse();
        assertThat(new SessionWindow(0, 10).overlap(new SessionWindow(10, 20))).isTrue();
    }

    @Test
    void mockContexts_captureForwardsAndSchedules() {
        var context = new MockProcessorContext<String, String>();
        var old = new org.apache.kafka.streams.processor.MockProcessorContext();

        context.forward(new Record<>("k", "v", 1));
        old.forward("k", "v");
        old.schedule(Duration.ofSeconds(1), PunctuationType.STREAM_TIME, time -> {});

        assertThat(context.forwarded()).hasSize(1);
        assertThat(old.forwarded().get(0).keyValue().value).isEqualTo("v");
        assertThat(old.scheduledPunctuators().get(0).getIntervalMs()).isEqualTo(1000);
    }

    @Test
    void internalStoreBuilderAndSupplier_buildAStore() {
        builder.addStateStore(new KeyValueStoreBuilder<>(
                        new RocksDBKeyValueBytesStoreSupplier("last", false),
                        Serdes.String(),
                        Serdes.String(),
                        Time.SYSTEM)
                .withCachingEnabled());
        builder.<String, String>stream("in").process(KeepLast::new, "last");
        try (var driver = driver()) {
            input(driver).pipeInput("k", "v");

            assertThat(driver.getKeyValueStore("last").get("k")).isEqualTo("v");
        }
    }

    private static final class RemoveHeader implements FixedKeyProcessor<String, String, Void> {
        @Override
        public void process(FixedKeyRecord<String, String> record) {
            record.headers().remove("kept");
        }
    }

    private static final class KeepLast implements Processor<String, String, Void, Void> {
        private KeyValueStore<String, String> store;

        @Override
        public void init(ProcessorContext<Void, Void> context) {
            store = context.getStateStore("last");
        }

        @Override
        public void process(Record<String, String> record) {
            store.put(record.key(), record.value());
        }
    }

    @Test
    void internalInMemoryStore_worksAfterInit() {
        var store = new InMemoryKeyValueStore("bytes");
        store.init(new MockProcessorContext<>().getStateStoreContext(), store);

        store.put(Bytes.wrap(new byte[] {1}), new byte[] {2});

        assertThat(store.get(Bytes.wrap(new byte[] {1}))).containsExactly(2);
        store.close();
    }

    @Test
    void internalTimestampSerde_writesTheTimeFirst() {
        var serde = new ValueAndTimestampSerde<>(Serdes.String());

        byte[] bytes = serde.serializer().serialize("t", ValueAndTimestamp.make("a", 5));

        assertThat(bytes).containsExactly(0, 0, 0, 0, 0, 0, 0, 5, 'a');
        assertThat(serde.deserializer().deserialize("t", bytes)).isEqualTo(ValueAndTimestamp.make("a", 5));
    }

    @Test
    void internalRecordContextAndThreadState_holdTheirValues() {
        var context = new ProcessorRecordContext(1, 2, 3, "t", new RecordHeaders());

        assertThat(new long[] {context.timestamp(), context.offset(), context.partition()})
                .containsExactly(1, 2, 3);
        assertThat(EnumSet.allOf(StreamThread.State.class))
                .filteredOn(state -> !state.isAlive())
                .map(Enum::name)
                .containsExactly("CREATED", "PENDING_SHUTDOWN", "DEAD");
    }

    public static final class CastingSetter implements RocksDBConfigSetter {
        @Override
        public void setConfig(String store, Options options, Map<String, Object> configs) {
            var table = (BlockBasedTableConfigWithAccessibleCache) options.tableFormatConfig();
            options.setTableFormatConfig(table.setBlockSize(8192));
            ((Runnable) configs.get("called")).run();
        }

        @Override
        public void close(String store, Options options) {}
    }

    @Test
    void configSetter_castsTheTableFormat() {
        var called = new CountDownLatch(1);
        settings.put("rocksdb.config.setter", CastingSetter.class);
        settings.put("called", (Runnable) called::countDown);
        builder.table("in", Materialized.as("table"));

        driver().close();

        assertThat(called.getCount()).isZero();
    }
}
