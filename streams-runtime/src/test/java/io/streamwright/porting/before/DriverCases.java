package io.streamwright.porting.before;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TestInputTopic;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.errors.DeserializationExceptionHandler;
import org.apache.kafka.streams.errors.ErrorHandlerContext;
import org.apache.kafka.streams.errors.ProcessingExceptionHandler;
import org.apache.kafka.streams.errors.ProductionExceptionHandler;
import org.apache.kafka.streams.errors.StreamsException;
import org.apache.kafka.streams.errors.TopologyException;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.kstream.Transformer;
import org.apache.kafka.streams.kstream.ValueTransformer;
import org.apache.kafka.streams.processor.MockProcessorContext;
import org.apache.kafka.streams.processor.ProcessorContext;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.processor.To;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;

/** Tests as they are written for Kafka Streams. {@code PortedTestsTest} runs them before and after porting. */
@SuppressWarnings({"deprecation", "removal", "rawtypes"}) // the deprecated API is the subject
public final class DriverCases implements AutoCloseable {

    private final StreamsBuilder builder = new StreamsBuilder();
    private final KStream<String, String> input = builder.stream("in");
    private final Properties settings = new Properties();
    private TopologyTestDriver driver;

    public DriverCases(Path stateDirectory) {
        settings.put("application.id", "app");
        settings.put("state.dir", stateDirectory.toString());
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
    }

    private TopologyTestDriver driver() {
        if (driver == null) {
            driver = new TopologyTestDriver(builder.build(), settings, null);
        }
        return driver;
    }

    private TestInputTopic<String, String> topic(String name) {
        return driver().createInputTopic(name, new StringSerializer(), new StringSerializer());
    }

    private void pipe(String... values) {
        for (String value : values) {
            topic("in").pipeInput(value, value, 0);
        }
    }

    private List<String> output() {
        return driver().createOutputTopic("out", new StringDeserializer(), new StringDeserializer())
                .readValuesToList();
    }

    @Override
    public void close() {
        if (driver != null) {
            driver.close();
        }
    }

    public void offsets_areConsecutiveAlsoAfterARepartition() {
        input.process(AppendOffset::new)
                .repartition()
                .process(AppendOffset::new)
                .to("out");
        pipe("a", "b", "c");
        assertThat(output()).containsExactly("a00", "b11", "c22");
    }

    public void droppedRecords_areTaggedWithTheTestThread() {
        input.groupByKey().count();
        topic("in").pipeInput("no key");
        var name = new MetricName(
                "dropped-records-total",
                "stream-task-metrics",
                "",
                Map.of("thread-id", Thread.currentThread().getName(), "task-id", "0_0"));
        assertThat(driver.metrics().get(name).metricValue()).isEqualTo(1.0);
    }

    public void partitionsOfAnUndeclaredTopic_allReceiveTheRecord() {
        input.to(
                "out",
                Produced.streamPartitioner(
                        (topic, key, value, count) -> Optional.of(key.equals("a") ? Set.of(1) : Set.of(0, 7))));
        pipe("a", "b");
        assertThat(output()).containsExactly("a", "b", "b");
    }

    public void repartitionToSeveralPartitions_keepsOneStore() {
        input.repartition(Repartitioned.numberOfPartitions(4)).groupByKey().count(Materialized.as("counts"));
        pipe("a", "b", "a");
        assertThat(driver.getKeyValueStore("counts").get("a")).isEqualTo(2L);
    }

    public void failedRecords_doNotAffectTheNext() {
        input.repartition().mapValues(value -> "n" + Integer.parseInt(value)).to("out");
        assertThatThrownBy(() -> pipe("x"))
                .isInstanceOf(StreamsException.class)
                .hasCauseInstanceOf(NumberFormatException.class);
        assertThatThrownBy(() -> pipe("y")).cause().hasMessageContaining("\"y\"");
        pipe("1");
        assertThatThrownBy(() -> pipe("z")).isInstanceOf(StreamsException.class);
        pipe("2");
        assertThat(output()).containsExactly("n1", "n2");
    }

    public void negativeTimestamp_reachesTheExtractor() {
        settings.put("default.timestamp.extractor", "org.apache.kafka.streams.processor.LogAndSkipOnInvalidTimestamp");
        input.to("out");
        topic("in").pipeInput("a", "a", Instant.ofEpochMilli(-1));
        pipe("b");
        assertThat(output()).containsExactly("b");
    }

    public void patternWithoutATopic_holdsUpNoOtherInput() {
        input.merge(builder.stream(Pattern.compile("more-.*"))).to("out");
        pipe("a");
        assertThat(output()).containsExactly("a");
        topic("more-1").pipeInput("b");
        assertThat(output()).containsExactly("b");
    }

    public void namesThatABrokerWouldReject_areAccepted() {
        settings.put("application.id", "my test");
        builder.stream("my input").toTable(Materialized.as("rows")).toStream().to("my output");
        topic("my input").pipeInput("a", "a");
        assertThat(driver.producedTopicNames()).containsExactlyInAnyOrder("my output", "my test-rows-changelog");
    }

    public void emptyTopology_opensAndClosesTwice() {
        driver = new TopologyTestDriver(new Topology(), settings);
        assertThat(driver.getAllStateStores()).isEmpty();
        driver.close();
    }

    public void storeFilledBeforeAnyInput_keepsItsRows() {
        builder.addStateStore(Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("rows"), null, null));
        input.process(AppendOffset::new, "rows").to("out");
        KeyValueStore<String, String> store = driver().getKeyValueStore("rows");
        store.put("k", "v");
        store.flush();
        pipe("a");
        assertThat(store.get("k")).isEqualTo("v");
    }

    public void deprecatedJoinWindows_emitUnmatchedRecordsAtOnce() {
        JoinWindows windows = JoinWindows.of(Duration.ofHours(1));
        input.outerJoin(
                        builder.stream("right"),
                        (left, right) -> left + "+" + right,
                        windows.grace(Duration.ZERO).before(Duration.ofHours(2)))
                .to("out");
        pipe("a");
        topic("right").pipeInput("a", "r", 1);
        assertThat(output()).containsExactly("a+null", "a+r");
        assertThat(driver.getAllStateStores())
                .containsOnlyKeys("KSTREAM-OUTERTHIS-0000000004-store", "KSTREAM-OUTEROTHER-0000000005-store");
        assertThat(windows.gracePeriodMs()).isEqualTo(Duration.ofHours(22).toMillis());
        assertThatThrownBy(() ->
                        JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ZERO).grace(Duration.ZERO))
                .isInstanceOf(IllegalStateException.class);
    }

    public void globalJoinWithKey_getsTheStreamKey() {
        var table = builder.globalTable("global");
        input.join(table, (key, value) -> "g", (key, value, row) -> key + row)
                .leftJoin(table, (key, value) -> "absent", (key, value, row) -> key + value + row)
                .to("out");
        topic("global").pipeInput("g", "G");
        pipe("a");
        assertThat(output()).containsExactly("aaGnull");
    }

    public void versionedGlobalTable_isRejected() {
        assertThatThrownBy(() -> builder.globalTable(
                        "global", Materialized.as(Stores.persistentVersionedKeyValueStore("v", Duration.ZERO))))
                .isExactlyInstanceOf(TopologyException.class);
    }

    public void deprecatedSettings_work() {
        settings.put(StreamsConfig.CACHE_MAX_BYTES_BUFFERING_CONFIG, 0);
        driver = new TopologyTestDriver(
                new Topology()
                        .addSource(Topology.AutoOffsetReset.valueOf("LATEST"), "source", "in")
                        .addSink("sink", "out", "source"),
                settings);
        pipe("a");
        assertThat(output()).containsExactly("a");
    }

    public void deprecatedHandlers_areCalled() {
        List<String> calls = new ArrayList<>();
        settings.put("calls", calls);
        settings.put("deserialization.exception.handler", SkipUnreadable.class);
        settings.put("processing.exception.handler", SkipFailed.class);
        settings.put("production.exception.handler", SkipUnwritable.class);
        Serde<String> numbers =
                Serdes.serdeFrom((topic, text) -> new byte[] {Byte.parseByte(text)}, new StringDeserializer());
        builder.stream("longs", Consumed.with(Serdes.String(), Serdes.Long())).foreach((key, value) -> {});
        input.mapValues(value -> value.substring(1)).to("out", Produced.valueSerde(numbers));
        topic("longs").pipeInput("short");
        pipe("", "xx", "x65");
        assertThat(output()).containsExactly("A");
        assertThat(calls).containsExactly("app longs");
    }

    public void failedCastOfOneRecord_goesToTheHandler() {
        settings.put("processing.exception.handler", SkipFailed.class);
        input.<Object>mapValues(value -> value.isEmpty() ? 0 : value)
                .mapValues(value -> (String) value)
                .to("out");
        pipe("", "a");
        assertThat(output()).containsExactly("a");
    }

    public void oldMockContext_capturesForwards() {
        var context = new MockProcessorContext();
        context.setRecordTimestamp(7);
        Transformer<String, String, String> transformer = new Forwarding();
        transformer.init(context);
        transformer.transform("k", "v");
        List<MockProcessorContext.CapturedForward> forwarded = context.forwarded("child");
        assertThat(forwarded.get(0).keyValue()).isEqualTo(KeyValue.pair("k", "v"));
        assertThat(forwarded.get(0).timestamp()).isEqualTo(7);
        assertThat(context.forwarded("other")).isEmpty();
    }

    public void storeInitializedWithAMockContext_isRegistered() {
        var context = new org.apache.kafka.streams.processor.api.MockProcessorContext<>();
        var store = Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("rows"), Serdes.String(), Serdes.String())
                .withLoggingDisabled()
                .build();
        store.init(context.getStateStoreContext(), store);
        Object found = context.getStateStore("rows");
        assertThat(found).isSameAs(store);
    }

    public void namedTaskId_isParsedAndPrinted() {
        assertThat(TaskId.parse("orders__1_2"))
                .isEqualTo(new TaskId(1, 2, "orders"))
                .hasToString("orders__1_2");
    }

    private static final class AppendOffset extends ContextualProcessor<String, String, String, String> {

        @Override
        public void process(Record<String, String> record) {
            context()
                    .forward(record.withValue(record.value()
                            + context().recordMetadata().orElseThrow().offset()));
        }
    }

    private static final class Forwarding
            implements Transformer<String, String, String>, ValueTransformer<String, String> {
        private ProcessorContext context;

        @Override
        public void init(ProcessorContext context) {
            this.context = context;
        }

        @Override
        public String transform(String key, String value) {
            context.forward(key, transform(value), To.child("child"));
            return null;
        }

        @Override
        public String transform(String value) {
            return value;
        }

        @Override
        public void close() {}
    }

    public static final class SkipUnreadable implements DeserializationExceptionHandler {
        @SuppressWarnings("unchecked")
        @Override
        public DeserializationHandlerResponse handle(
                ProcessorContext context, ConsumerRecord<byte[], byte[]> record, Exception exception) {
            ((List<String>) context.appConfigs().get("calls")).add(context.applicationId() + " " + record.topic());
            return DeserializationHandlerResponse.CONTINUE;
        }

        @Override
        public void configure(Map<String, ?> configs) {}
    }

    public static final class SkipFailed implements ProcessingExceptionHandler {

        @Override
        public ProcessingHandlerResponse handle(ErrorHandlerContext context, Record<?, ?> record, Exception exception) {
            return ProcessingHandlerResponse.CONTINUE;
        }

        @Override
        public void configure(Map<String, ?> configs) {}
    }

    public static final class SkipUnwritable implements ProductionExceptionHandler {

        @Override
        public ProductionExceptionHandlerResponse handleSerializationException(
                ProducerRecord record, Exception exception) {
            return ProductionExceptionHandlerResponse.CONTINUE;
        }

        @Override
        public void configure(Map<String, ?> configs) {}
    }
}
