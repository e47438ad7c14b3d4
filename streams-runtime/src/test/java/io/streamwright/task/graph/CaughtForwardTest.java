package io.streamwright.task.graph;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.TopologyConfig;
import io.streamwright.errors.StreamsException;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.FixedKeyProcessor;
import io.streamwright.processor.api.FixedKeyProcessorContext;
import io.streamwright.processor.api.FixedKeyProcessorSupplier;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.ProcessorWrapper;
import io.streamwright.processor.api.WrappedFixedKeyProcessorSupplier;
import io.streamwright.processor.api.WrappedProcessorSupplier;
import io.streamwright.testing.TopologyTestDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** A processor tries each record twice, and then notes it as rejected. */
final class CaughtForwardTest {
    private StreamsBuilder builder = new StreamsBuilder();
    private final Properties settings = new Properties();
    private final List<String> rejected = new ArrayList<>();
    private final KStream<String, String> tried =
            builder.<String, String>stream("in").processValues(Retry::new);

    CaughtForwardTest() {
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("statestore.cache.max.bytes", 0);
        settings.put(
                "dsl.store.suppliers.class",
                "io.streamwright.state.BuiltInDslStoreSuppliers$InMemoryDslStoreSuppliers");
    }

    @Test
    void mapperFails_taskContinues() {
        tried.mapValues(CaughtForwardTest::checked).to("out");

        assertThat(run("out", "a", "x", "b")).containsExactly("a", "b");
        assertThat(rejected).containsExactly("x");
    }

    @Test
    void serializerFails_taskContinues() {
        tried.to(
                "out",
                Produced.valueSerde(Serdes.serdeFrom(
                        (topic, value) -> new StringSerializer().serialize(topic, checked(value)),
                        new StringDeserializer())));

        assertThat(run("out", "x", "b")).containsExactly("b");
        assertThat(rejected).containsExactly("x");
    }

    @Test
    void handlerGivesDeadLetters_eachAttemptWritesOne() {
        settings.put("errors.dead.letter.queue.topic.name", "dead");
        tried.mapValues(CaughtForwardTest::checked).to("out");

        assertThat(run("dead", "x", "b")).containsExactly("x", "x");
    }

    @Test
    void streamOfATableFails_derivedTableStillGetsEachUpdate() {
        KTable<String, String> texts = tried.groupByKey().reduce(String::concat);
        texts.toStream().foreach((key, text) -> checked(text));
        texts.groupBy((key, text) -> KeyValue.pair("all", text))
                .aggregate(
                        () -> "0",
                        (key, text, length) -> String.valueOf(Integer.parseInt(length) + text.length()),
                        (key, text, length) -> String.valueOf(Integer.parseInt(length) - text.length()))
                .toStream()
                .to("out");

        assertThat(run("out", "a", "x", "b")).last().isEqualTo(String.valueOf("axxb".length()));
        assertThat(rejected).containsExactly("x");
    }

    @Test
    void tombstoneOfAMergedSessionFails_sessionKeepsItsRecords() {
        tried.groupByKey()
                .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(Duration.ofHours(1)))
                .reduce(String::concat)
                .toStream((session, text) -> session.key())
                .mapValues(text -> checked(text == null ? "x" : text))
                .to("out");

        assertThat(run("out", "a", "b")).containsExactly("a", "ab", "abb");
    }

    @Test
    void updateOfADerivedTableFails_taskFailsAndSaysWhy() {
        tried.groupByKey()
                .reduce(String::concat)
                .groupBy((key, text) -> KeyValue.pair(checked(text), text))
                .count();

        assertThatThrownBy(() -> run("out", "x")).hasStackTraceContaining("a table would miss the update");
    }

    @Test
    void joinWithoutAStoreFails_taskContinues() {
        tried.toTable()
                .leftJoin(builder.<String, String>table("other"), (text, _) -> checked(text))
                .toStream()
                .to("out");

        assertThat(run("out", "a", "x", "b")).containsExactly("a", "b");
    }

    @Test
    void materializedJoinFails_taskFailsAndSaysWhy() {
        tried.toTable()
                .leftJoin(
                        builder.<String, String>table("other"), (text, _) -> checked(text), Materialized.as("joined"));

        assertThatThrownBy(() -> run("out", "x")).hasStackTraceContaining("a table would miss the update");
    }

    @Test
    void wrapperCatchesTheFailureOfASink_taskContinues() {
        settings.put("application.id", "app");
        settings.put("bootstrap.servers", "unused:1");
        settings.put("processor.wrapper.class", Catching.class);
        builder = new StreamsBuilder(new TopologyConfig(new StreamsConfig(settings)));
        builder.<String, String>stream("in")
                .groupByKey()
                .reduce(String::concat)
                .toStream()
                .to(
                        "out",
                        Produced.valueSerde(Serdes.serdeFrom(
                                (_, text) -> checked(text).getBytes(UTF_8), new StringDeserializer())));

        assertThat(run("out", "a", "x", "b")).containsExactly("a", "axb");
    }

    @Test
    void failureBehindATableIsNotCaught_taskFails() {
        builder.<String, String>stream("other")
                .processValues(() -> new ContextualFixedKeyProcessor<String, String, String>() {
                    @Override
                    public void process(FixedKeyRecord<String, String> record) {
                        context().forward(record);
                    }
                })
                .toTable(Materialized.as("latest"))
                .toStream()
                .foreach((key, text) -> checked(text));

        try (var driver = new TopologyTestDriver(builder.build(), settings)) {
            var other = driver.createInputTopic("other", new StringSerializer(), new StringSerializer());
            assertThatThrownBy(() -> other.pipeInput("k", "x")).hasRootCauseMessage("x");
        }
    }

    private static String checked(String text) {
        if (text.endsWith("x")) {
            throw new IllegalArgumentException(text);
        }
        return text;
    }

    private List<String> run(String output, String... values) {
        try (var driver = new TopologyTestDriver(builder.build(), settings)) {
            var input = driver.createInputTopic("in", new StringSerializer(), new StringSerializer());
            for (int index = 0; index < values.length; index++) {
                input.pipeInput("k", values[index], index);
            }
            return driver.createOutputTopic(output, new StringDeserializer(), new StringDeserializer())
                    .readValuesToList();
        }
    }

    /** Drops each record for which an operator that keeps its key throws. */
    public static final class Catching implements ProcessorWrapper {
        @Override
        public <K, V, KOut, VOut> WrappedProcessorSupplier<K, V, KOut, VOut> wrapProcessorSupplier(
                String name, ProcessorSupplier<K, V, KOut, VOut> supplier) {
            return ProcessorWrapper.asWrapped(supplier);
        }

        @Override
        public <K, V, VOut> WrappedFixedKeyProcessorSupplier<K, V, VOut> wrapFixedKeyProcessorSupplier(
                String name, FixedKeyProcessorSupplier<K, V, VOut> supplier) {
            return () -> {
                FixedKeyProcessor<K, V, VOut> operator = supplier.get();
                return new FixedKeyProcessor<>() {
                    @Override
                    public void init(FixedKeyProcessorContext<K, VOut> context) {
                        operator.init(context);
                    }

                    @Override
                    public void process(FixedKeyRecord<K, V> record) {
                        try {
                            operator.process(record);
                        } catch (StreamsException failure) {
                            assertThat(failure).hasRootCauseInstanceOf(IllegalArgumentException.class);
                        }
                    }
                };
            };
        }
    }

    private final class Retry extends ContextualFixedKeyProcessor<String, String, String> {
        @Override
        public void process(FixedKeyRecord<String, String> record) {
            for (int attempt = 0; attempt < 2; attempt++) {
                if (passes(record)) {
                    return;
                }
            }
            rejected.add(record.value());
        }

        private boolean passes(FixedKeyRecord<String, String> record) {
            try {
                context().forward(record);
                return true;
            } catch (StreamsException _) {
                return false;
            }
        }
    }
}
