package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.TopologyConfig;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.ValueTransformerWithKey;
import io.streamwright.processor.ProcessorContext;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.FixedKeyProcessorSupplier;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.ProcessorWrapper;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.WrappedFixedKeyProcessorSupplier;
import io.streamwright.processor.api.WrappedProcessorSupplier;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.state.TimestampedKeyValueStore;
import io.streamwright.testing.TopologyTestDriver;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a processor does in {@code close()} commits if its task ends cleanly, and only then. */
final class ClosingProcessorsTest {
    private static final String[] NO_COMMITS = {"commit.interval.ms", "600000", "transaction.timeout.ms", "900000"};

    private final StreamsBuilder builder = new StreamsBuilder();
    private final KStream<String, String> input = builder.stream("in");
    private final AtomicInteger received = new AtomicInteger();

    @TempDir
    Path directory;

    private AppHarness harness;

    @BeforeEach
    void writeInput() {
        harness = new AppHarness(directory);
        harness.createTopic("in", 1);
        harness.createTopic("out", 1);
        harness.write("in", "a", "1", "a", "2");
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @Test
    void inputIsCommittedAlready_batchPassesACacheAndAnotherBatchOnce() throws InterruptedException {
        input.processValues(Batch::new)
                .toTable(Materialized.as("latest"))
                .toStream()
                .processValues(Batch::new)
                .to("out");
        Topology topology = builder.build();

        harness.runToEnd(topology);
        harness.runToEnd(topology);

        assertThat(harness.read("out")).containsExactly("a=2@1");
    }

    @Test
    void inputIsUncommitted_batchCommitsWithIt() throws InterruptedException {
        input.processValues(Batch::new).to("out");
        Topology topology = builder.build();

        try (StreamsApp app = harness.app(topology, harness.settings(NO_COMMITS))) {
            app.start();
            await().atMost(AppHarness.LONG).until(() -> received.get() == 2);
        }
        assertThat(harness.read("out")).containsExactly("a=1@0", "a=2@1");
        harness.runToEnd(topology);

        assertThat(received).hasValue(2);
    }

    @Test
    void taskMovesToAnotherThread_batchCommits() throws InterruptedException {
        harness.createTopic("other", 1);
        harness.write("other", "b", "3");
        input.processValues(Batch::new).to("out");
        builder.<String, String>stream("other").processValues(Batch::new).to("out");

        try (StreamsApp app = harness.app(builder.build(), harness.settings("num.stream.threads", "2"))) {
            app.start();
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
            assertThat(app.removeStreamThread()).isPresent();

            await().atMost(AppHarness.LONG).until(() -> !harness.read("out").isEmpty());
        }

        assertThat(harness.read("out")).containsExactlyInAnyOrder("a=1@0", "a=2@1", "b=3@0");
    }

    @Test
    void closeThrowsWithinItsBatch_inputIsProcessedAgain() throws InterruptedException {
        var fails = new AtomicBoolean(true);
        input.processValues(Batch::new)
                .peek((key, value) -> {
                    if (value.equals("2") && fails.getAndSet(false)) {
                        throw new IllegalStateException("once");
                    }
                })
                .to("out");
        Topology topology = builder.build();

        try (StreamsApp app = harness.app(topology, harness.settings(NO_COMMITS))) {
            app.start();
            await().atMost(AppHarness.LONG).until(() -> received.get() == 2);
        }
        assertThat(harness.read("out")).isEmpty();
        harness.runToEnd(topology);

        assertThat(harness.read("out")).containsExactly("a=1@0", "a=2@1");
    }

    @Test
    void taskRewinds_batchOfTheAbortedTransactionIsDropped() throws InterruptedException {
        var fails = new AtomicBoolean(true);
        input.peek((key, value) -> {
                    if (value.equals("2") && fails.getAndSet(false)) {
                        throw new IllegalStateException("once");
                    }
                })
                .processValues(Batch::new)
                .to("out");

        try (StreamsApp app = harness.app(builder.build(), harness.settings(NO_COMMITS))) {
            app.setUncaughtExceptionHandler(_ -> StreamThreadExceptionResponse.REPLACE_THREAD);
            app.start();
            await().atMost(AppHarness.LONG).until(() -> received.get() == 3);
        }

        assertThat(harness.read("out")).containsExactly("a=1@0", "a=2@1");
    }

    @Test
    void closeDeletesARowOfATable_updateReachesAProcessorThatClosedEarlier() throws InterruptedException {
        KTable<String, String> latest = input.toTable(Materialized.as("latest"));
        latest.toStream()
                .filter((key, value) -> value == null)
                .processValues(Batch::new)
                .to("out");
        latest.toStream()
                .process(
                        () -> new ContextualProcessor<String, String, Void, Void>() {
                            @Override
                            public void process(Record<String, String> record) {}

                            @Override
                            public void close() {
                                context()
                                        .<TimestampedKeyValueStore<String, String>>getStateStore("latest")
                                        .delete("a");
                            }
                        },
                        "latest");

        harness.runToEnd(builder.build());

        assertThat(harness.read("out")).singleElement().asString().startsWith("a=null");
    }

    @Test
    void testDriverCloses_batchCanBeRead() {
        input.processValues(Batch::new).to("out");
        var driver = new TopologyTestDriver(builder.build(), harness.settings());
        var output = driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer());
        driver.createInputTopic("in", new StringSerializer(), new StringSerializer())
                .pipeInput("a", "1");

        driver.close();

        assertThat(output.readValuesToList()).containsExactly("1");
    }

    /** The join has a transformer of its own, for the rows that it looks up. */
    @Test
    void transformersCountInTheirFields_countsOfCloseSurviveARestart() throws InterruptedException {
        harness.createTopic("other", 1);
        builder.addStateStore(
                Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("calls"), Serdes.String(), Serdes.String()));
        KTable<String, String> table = input.toTable().transformValues(() -> new Counting("calls"), "calls");
        builder.<String, String>stream("other").join(table, String::concat);
        Topology topology = builder.build();

        harness.runToEnd(topology, "statestore.cache.max.bytes", "0");
        harness.write("other", "a", "3");
        harness.runToEnd(topology, "statestore.cache.max.bytes", "0");

        assertThat(harness.read("app-calls-changelog")).containsExactly("calls=2@1", "calls=3@1");
    }

    @Test
    void wrapperOfAnOperatorKeepsABatch_batchCommits() throws InterruptedException {
        var wrapped = new StreamsBuilder(new TopologyConfig(
                new StreamsConfig(harness.settings("processor.wrapper.class", Batching.class.getName()))));
        wrapped.<String, String>stream("in")
                .groupByKey()
                .reduce(String::concat)
                .toStream()
                .to("out");

        harness.runToEnd(wrapped.build());

        assertThat(harness.read("out")).containsExactly("a=12@1");
    }

    /** Adds the number of its calls to a row when it is closed. */
    private static final class Counting implements ValueTransformerWithKey<String, String, String> {
        private final String storeName;
        private KeyValueStore<String, String> store;
        private int calls;

        Counting(String storeName) {
            this.storeName = storeName;
        }

        @Override
        public void init(ProcessorContext context) {
            store = context.getStateStore(storeName);
        }

        @Override
        public String transform(String key, String value) {
            calls++;
            return value;
        }

        @Override
        public void close() {
            if (calls > 0) {
                int before = Integer.parseInt(Objects.requireNonNullElse(store.get("calls"), "0"));
                store.put("calls", Integer.toString(before + calls));
            }
        }
    }

    /** Gives each operator its records only when it is closed. */
    public static final class Batching implements ProcessorWrapper {
        @Override
        public <K, V, KOut, VOut> WrappedProcessorSupplier<K, V, KOut, VOut> wrapProcessorSupplier(
                String name, ProcessorSupplier<K, V, KOut, VOut> supplier) {
            return new WrappedProcessorSupplier<>() {
                @Override
                public Set<StoreBuilder<?>> stores() {
                    return supplier.stores();
                }

                @Override
                public Processor<K, V, KOut, VOut> get() {
                    Processor<K, V, KOut, VOut> operator = supplier.get();
                    List<Record<K, V>> records = new ArrayList<>();
                    return new Processor<>() {
                        @Override
                        public void init(io.streamwright.processor.api.ProcessorContext<KOut, VOut> context) {
                            operator.init(context);
                        }

                        @Override
                        public void process(Record<K, V> record) {
                            records.add(record);
                        }

                        @Override
                        public void close() {
                            records.forEach(operator::process);
                            operator.close();
                        }
                    };
                }
            };
        }

        @Override
        public <K, V, VOut> WrappedFixedKeyProcessorSupplier<K, V, VOut> wrapFixedKeyProcessorSupplier(
                String name, FixedKeyProcessorSupplier<K, V, VOut> supplier) {
            return ProcessorWrapper.asWrappedFixedKey(supplier);
        }
    }

    /** Keeps all records until it is closed. */
    private final class Batch extends ContextualFixedKeyProcessor<String, String, String> {
        private final List<FixedKeyRecord<String, String>> records = new ArrayList<>();

        @Override
        public void process(FixedKeyRecord<String, String> record) {
            records.add(record);
            received.incrementAndGet();
        }

        @Override
        public void close() {
            records.forEach(context()::forward);
        }
    }
}
