package io.streamwright.task;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.errors.DeserializationExceptionHandler;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.errors.InvalidConfigurationTransactionException;
import io.streamwright.errors.ProcessingExceptionHandler;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Materialized;
import io.streamwright.processor.TimestampExtractor;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueBytesStoreSupplier;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.testing.TopologyTestDriver;
import java.net.ConnectException;
import java.util.EnumSet;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Stores that are loaded from their source topics keep their rows through an outage, though all handlers would skip. */
@Tag("slow")
final class OutageWhileLoadingTest extends GlobalStoresFixture {
    /** The fixture gives the topic {@code global} several partitions. */
    private String topic = "rows";

    private final Map<String, String> expected = new TreeMap<>();

    private Step failingStep = Step.DESERIALIZER;
    private Predicate<String> concerns = any -> true;
    private Supplier<RuntimeException> error = () -> new SerializationException("the registry is down");
    private int failuresLeft;
    private int handlerCalls;
    private KeyValueBytesStoreSupplier supplier = Stores.inMemoryKeyValueStore("kept");
    private String scope = StreamsConfig.ERRORS_SKIP_SCOPE_STEP;

    enum Kind {
        GLOBAL_TABLE,
        GLOBAL_STORE,
        SOURCE_TABLE,
        READ_ONLY_STORE
    }

    enum Step {
        DESERIALIZER,
        EXTRACTOR,
        SERIALIZER,
        PROCESSOR,
        INIT
    }

    private static final class Classified extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** A value that is the name of a step is bad for that step. */
    private String pass(Step step, String value) {
        if (step == failingStep && failuresLeft > 0 && concerns.test(value)) {
            failuresLeft--;
            throw error.get();
        }
        if (step.name().equals(value)) {
            throw new IllegalArgumentException("bad record");
        }
        return value;
    }

    private final class Copy extends ContextualProcessor<String, String, Void, Void> {
        @Override
        public void init(ProcessorContext<Void, Void> context) {
            pass(Step.INIT, "");
            super.init(context);
        }

        @Override
        public void process(Record<String, String> record) {
            KeyValueStore<String, String> store = context().getStateStore("kept");
            seen.add(record.key());
            store.put(record.key(), pass(Step.PROCESSOR, record.value()));
            if ("half".equals(record.value())) {
                throw new IllegalArgumentException("after the write");
            }
        }

        @Override
        public void close() {
            assertThat(context()).as("the result of init").isNotNull();
        }
    }

    private Topology topology(Kind kind, Properties settings) {
        Serde<String> strings = Serdes.String();
        Serde<String> read = Serdes.serdeFrom(
                strings.serializer(), (any, bytes) -> pass(Step.DESERIALIZER, new String(bytes, UTF_8)));
        Serde<String> stored = Serdes.serdeFrom(
                (any, value) ->
                        value == null ? null : pass(Step.SERIALIZER, value).getBytes(UTF_8),
                strings.deserializer());
        Serde<String> both = Serdes.serdeFrom(stored.serializer(), read.deserializer());
        TimestampExtractor extractor = (record, time) -> {
            pass(Step.EXTRACTOR, (String) record.value());
            return record.timestamp();
        };
        Consumed<String, String> consumed = Consumed.with(strings, both).withTimestampExtractor(extractor);
        StoreBuilder<?> store = Stores.keyValueStoreBuilder(supplier, strings, stored);
        var builder = new StreamsBuilder();
        switch (kind) {
            case GLOBAL_TABLE -> builder.globalTable(topic, consumed, Materialized.as(supplier));
            case GLOBAL_STORE -> builder.addGlobalStore(store, topic, consumed, Copy::new);
            case SOURCE_TABLE -> builder.table(topic, consumed, Materialized.as(supplier));
            case READ_ONLY_STORE -> {
                return new Topology()
                        .addReadOnlyStateStore(
                                store,
                                "source",
                                extractor,
                                strings.deserializer(),
                                read.deserializer(),
                                topic,
                                "copy",
                                Copy::new);
            }
        }
        return builder.build(settings);
    }

    private TopologyTestDriver start(Kind kind) {
        return start(topology(kind, optimizing()));
    }

    private static Properties optimizing() {
        var settings = new Properties();
        settings.put(StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG, StreamsConfig.OPTIMIZE);
        return settings;
    }

    private TopologyTestDriver start(Topology topology) {
        return driver(
                topology,
                StreamsConfig.ERRORS_SKIP_SCOPE_CONFIG,
                scope,
                StreamsConfig.DESERIALIZATION_EXCEPTION_HANDLER_CLASS_CONFIG,
                (DeserializationExceptionHandler)
                        (at, record, cause) -> asked(DeserializationExceptionHandler.Response.resume()),
                StreamsConfig.PROCESSING_EXCEPTION_HANDLER_CLASS_CONFIG,
                (ProcessingExceptionHandler) (at, record, cause) -> asked(ProcessingExceptionHandler.Response.resume()),
                StreamsConfig.TRANSACTION_ERROR_CLASSIFIER_CONFIG,
                ErrorClassifier.standard().withCategory(Classified.class, ErrorCategory.PRODUCER_RETRIABLE));
    }

    private <R> R asked(R response) {
        handlerCalls++;
        return response;
    }

    private void addRow(TopologyTestDriver driver, String key, String value) {
        pipe(driver, topic, key, value);
        expected.put(key, value);
    }

    private void assertRestoredDespite(int failures, TopologyTestDriver driver) {
        assertThat(content(driver, "kept")).isEqualTo(expected);
        driver.crash();
        failuresLeft = failures;

        driver.restart();

        failuresLeft = 0;
        assertThat(content(driver, "kept")).isEqualTo(expected);
    }

    static Stream<Arguments> stepsOfRecords() {
        return Stream.of(Kind.values())
                .flatMap(kind ->
                        EnumSet.range(
                                        Step.DESERIALIZER,
                                        kind.name().endsWith("STORE") ? Step.PROCESSOR : Step.SERIALIZER)
                                .stream()
                                .map(step -> Arguments.of(kind, step)));
    }

    private void fillWithBadRecords(TopologyTestDriver driver) {
        pipe(driver, topic, "first", failingStep.name());
        addRow(driver, "a", "1");
        addRow(driver, "b", "2");
        pipe(driver, topic, "a", failingStep.name());
        addRow(driver, "b", "3");
        pipe(driver, topic, "last", failingStep.name());
    }

    @ParameterizedTest
    @MethodSource("stepsOfRecords")
    void unclassifiedOutage_costsNoRow_andBadRecordsStayOut(Kind kind, Step step) {
        failingStep = step;
        try (TopologyTestDriver driver = start(kind)) {
            fillWithBadRecords(driver);

            assertRestoredDespite(20, driver);
        }
    }

    @ParameterizedTest
    @MethodSource("stepsOfRecords")
    void retriableOutageOfOneRow_isWaitedFor(Kind kind, Step step) {
        failingStep = step;
        error = Classified::new;
        concerns = "3"::equals;
        try (TopologyTestDriver driver = start(kind)) {
            fillWithBadRecords(driver);

            assertRestoredDespite(15, driver); // more attempts than an unknown error gets
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"GLOBAL_STORE", "READ_ONLY_STORE"})
    void retriableErrorInInit_isWaitedFor(Kind kind) {
        failingStep = Step.INIT;
        error = Classified::new;
        failuresLeft = 15;
        try (TopologyTestDriver driver = start(kind)) {
            addRow(driver, "a", "1");

            assertRestoredDespite(15, driver);
        }
    }

    @ParameterizedTest
    @EnumSource
    void invalidConfiguration_stopsAtOnce(Kind kind) {
        error = () -> new InvalidConfigurationTransactionException("wrong password");
        try (TopologyTestDriver driver = start(kind)) {
            addRow(driver, "a", "1");
            driver.crash();
            failuresLeft = 1;

            assertThatThrownBy(driver::restart).hasMessageContainingAll("INVALID_CONFIGURATION", "wrong password");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SOURCE_TABLE", "READ_ONLY_STORE"})
    void acceptedRowThatFailsAlone_isWaitedFor(Kind kind) {
        concerns = "3"::equals;
        try (TopologyTestDriver driver = start(kind)) {
            fillWithBadRecords(driver);

            assertRestoredDespite(10, driver);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"DESERIALIZER", "SERIALIZER"})
    void networkErrorOfOneGlobalRow_isWaitedFor(Step step) {
        failingStep = step;
        error = () -> new SerializationException("no schema", new ConnectException());
        concerns = "3"::equals;
        try (TopologyTestDriver driver = start(Kind.GLOBAL_TABLE)) {
            fillWithBadRecords(driver);

            assertRestoredDespite(10, driver);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "SOURCE_TABLE,DESERIALIZER",
        "SOURCE_TABLE,EXTRACTOR",
        "SOURCE_TABLE,SERIALIZER",
        "READ_ONLY_STORE,PROCESSOR"
    })
    void recordsThatATaskSkipped_stayOutThoughTheyWouldPassNow(Kind kind, Step step) {
        failingStep = step;
        try (TopologyTestDriver driver = start(kind)) {
            addRow(driver, "k0", "1");
            failuresLeft = 20;
            for (int index = 0; index < 20; index++) {
                pipe(driver, topic, "k" + index, "skipped");
            }
            assertRestoredDespite(0, driver);
            addRow(driver, "k1", "2");

            assertRestoredDespite(0, driver);
        }
    }

    @Test
    void skipThatWasAborted_isForgotten() {
        try (TopologyTestDriver driver = start(Kind.SOURCE_TABLE)) {
            driver.commitByHand();
            failuresLeft = 1;
            addRow(driver, "a", "1");
            driver.abort();
            driver.commit();

            assertRestoredDespite(0, driver);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"DESERIALIZER", "SERIALIZER"})
    void moreSkipsThanTheMetadataHolds_areToldFromAnOutage(Step step) {
        failingStep = step;
        try (TopologyTestDriver driver = start(Kind.SOURCE_TABLE)) {
            for (int index = 0; index < 20; index++) {
                addRow(driver, "k" + index, "1");
                pipe(driver, topic, "k" + index, step.name());
            }

            assertRestoredDespite(100, driver);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"GLOBAL_STORE", "READ_ONLY_STORE"})
    void writeBeforeASkippedStep_isRestored(Kind kind) {
        try (TopologyTestDriver driver = start(kind)) {
            addRow(driver, "a", "1");
            addRow(driver, "b", "half");

            assertRestoredDespite(0, driver);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "d", "g"})
    void partitionsWithOnlyBadRecords_doNotBlockAGlobalTable(String goodKey) {
        topic = "global";
        try (TopologyTestDriver driver = start(Kind.GLOBAL_TABLE)) {
            for (int index = 0; index < 6; index++) {
                pipe(driver, topic, "k" + index, failingStep.name());
            }
            addRow(driver, goodKey, "1");

            assertRestoredDespite(0, driver);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"GLOBAL_STORE", "READ_ONLY_STORE"})
    void writeOfARecordThatIsSkippedWhole_staysOut(Kind kind) {
        scope = StreamsConfig.ERRORS_SKIP_SCOPE_RECORD;
        try (TopologyTestDriver driver = start(kind)) {
            for (int index = 0; index < 20; index++) {
                addRow(driver, "k" + index, "1");
                pipe(driver, topic, "k" + index, index % 2 == 0 ? "half" : Step.PROCESSOR.name());
            }

            assertRestoredDespite(0, driver);
        }
    }

    @ParameterizedTest
    @EnumSource(names = "INIT", mode = EnumSource.Mode.EXCLUDE)
    void globalStoreIsRestored_handlerIsAskedOnceForEachBadRecord(Step step) {
        try (TopologyTestDriver driver = start(Kind.GLOBAL_STORE)) {
            pipe(driver, topic, "first", step.name());
            addRow(driver, "a", "1");
            for (int index = 0; index < 12; index++) { // so that the check has to wait for a good record
                pipe(driver, topic, "k" + index, index % 2 == 0 ? Step.PROCESSOR.name() : step.name());
            }
            assertThat(handlerCalls).isEqualTo(13);

            assertRestoredDespite(0, driver);

            assertThat(handlerCalls).isEqualTo(26);
        }
    }

    private Topology tableBeforeAFailingStep(Properties settings) {
        var builder = new StreamsBuilder();
        builder.table(
                        topic,
                        Materialized.<String, String>as(Stores.inMemoryKeyValueStore("kept"))
                                .withCachingDisabled())
                .toStream()
                .foreach((key, value) -> pass(Step.PROCESSOR, value));
        return builder.build(settings);
    }

    @Test
    void stepSkippedBehindASourceTable_leavesItsRow() {
        try (TopologyTestDriver driver = start(tableBeforeAFailingStep(optimizing()))) {
            addRow(driver, "a", Step.PROCESSOR.name());

            assertRestoredDespite(0, driver);
        }
    }

    @Test
    void recordsSkippedWholeBehindASourceTable_stayOut() {
        scope = StreamsConfig.ERRORS_SKIP_SCOPE_RECORD;
        Properties settings = optimizing();
        settings.put(StreamsConfig.ERRORS_SKIP_SCOPE_CONFIG, scope);
        try (TopologyTestDriver driver = start(tableBeforeAFailingStep(settings))) {
            for (int index = 0; index < 20; index++) {
                addRow(driver, "k" + index, "1");
                pipe(driver, topic, "k" + index, Step.PROCESSOR.name());
            }

            assertRestoredDespite(0, driver);
        }
    }

    @Test
    void recordSkippedWholeBehindATableWithoutChangelog_staysOut() {
        scope = StreamsConfig.ERRORS_SKIP_SCOPE_RECORD;
        try (TopologyTestDriver driver = start(tableBeforeAFailingStep(optimizing()))) {
            addRow(driver, "a", "1");
            pipe(driver, topic, "a", Step.PROCESSOR.name());

            assertRestoredDespite(0, driver);
        }
    }

    @Test
    void badRecordInALiveGlobalProcessor_repeatsNoRecord() {
        try (TopologyTestDriver driver = start(Kind.GLOBAL_STORE)) {
            addRow(driver, "a", "1");

            pipe(driver, topic, "b", Step.PROCESSOR.name());

            assertThat(seen).containsExactly("a", "b");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"step", "record"})
    void networkErrorInALiveGlobalProcessor_isWaitedFor(String skipScope) {
        scope = skipScope;
        failingStep = Step.PROCESSOR;
        error = () -> new IllegalStateException(new ConnectException());
        try (TopologyTestDriver driver = start(Kind.GLOBAL_STORE)) {
            failuresLeft = 5;

            addRow(driver, "a", "1");

            assertThat(content(driver, "kept")).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"DESERIALIZER", "SERIALIZER"})
    void restartWithAnUpToDateGlobalTable_tellsAnOutageFromABadRecord(Step step) {
        failingStep = step;
        supplier = Stores.persistentKeyValueStore("kept");
        try (TopologyTestDriver driver = start(Kind.GLOBAL_TABLE)) {
            addRow(driver, "a", "1");
            assertRestoredDespite(0, driver);
            pipe(driver, topic, "a", step.name());
            assertRestoredDespite(0, driver);
            failuresLeft = 20;

            addRow(driver, "b", "2");

            failuresLeft = 0;
            assertThat(content(driver, "kept")).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"DESERIALIZER", "SERIALIZER"})
    void outageWhileAGlobalTableIsFollowed_costsNoRow(Step step) {
        failingStep = step;
        try (TopologyTestDriver driver = start(Kind.GLOBAL_TABLE)) {
            addRow(driver, "a", "1");
            failuresLeft = 20;

            addRow(driver, "b", "2");

            failuresLeft = 0;
            assertThat(content(driver, "kept")).isEqualTo(expected);
        }
    }
}
