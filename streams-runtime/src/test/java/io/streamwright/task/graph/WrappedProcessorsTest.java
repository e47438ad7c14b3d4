package io.streamwright.task.graph;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.TopologyConfig;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.Produced;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.EmitOnCommit;
import io.streamwright.processor.api.FixedKeyProcessorSupplier;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.ProcessorWrapper;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.WrappedFixedKeyProcessorSupplier;
import io.streamwright.processor.api.WrappedProcessorSupplier;
import io.streamwright.state.StoreBuilder;
import io.streamwright.testing.TopologyTestDriver;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A wrapper that decorates each processor, as tracing does, changes no result. */
final class WrappedProcessorsTest {
    @ParameterizedTest
    @CsvSource({"PLAIN, false", "PLAIN, true", "LAZY, false", "LAZY, true", "EMITTING, false"})
    void operatorHoldsResultsUntilTheCommit_theyAreEmitted(Kind kind, boolean combines) {
        Properties settings = settings(kind);
        settings.put("dsl.combine.counts", combines);
        var builder = new StreamsBuilder(new TopologyConfig(new StreamsConfig(settings)));
        builder.stream("in", Consumed.with(Serdes.String(), Serdes.String()))
                .groupBy((key, word) -> word, Grouped.with(Serdes.String(), Serdes.String()))
                .count()
                .toStream()
                .to("out", Produced.with(Serdes.String(), Serdes.Long()));

        try (var driver = new TopologyTestDriver(builder.build(settings), settings)) {
            var input = driver.createInputTopic("in", new StringSerializer(), new StringSerializer());
            input.pipeInput("1", "a");
            input.pipeInput("2", "a");

            assertThat(driver.createOutputTopic("out", new StringDeserializer(), new LongDeserializer())
                            .readKeyValuesToMap())
                    .isEqualTo(Map.of("a", 2L));
        }
    }

    @ParameterizedTest
    @EnumSource
    void usersProcessorWithoutABaseClass_emitsAtTheCommit(Kind kind) {
        var builder = new StreamsBuilder(new TopologyConfig(new StreamsConfig(settings(kind))));
        builder.stream("in", Consumed.with(Serdes.String(), Serdes.String()))
                .process(Holding::new)
                .to("out", Produced.with(Serdes.String(), Serdes.String()));

        try (var driver = new TopologyTestDriver(builder.build(), settings(kind))) {
            driver.createInputTopic("in", new StringSerializer(), new StringSerializer())
                    .pipeInput("1", "a");

            assertThat(driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer())
                            .readValuesToList())
                    .containsExactly("a");
        }
    }

    private static Properties settings(Kind kind) {
        Properties settings = new Properties();
        settings.put("decorator", kind);
        settings.put("application.id", "wrapped");
        settings.put("bootstrap.servers", "unused:9092");
        settings.put("processor.wrapper.class", Decorating.class);
        return settings;
    }

    private static final class Holding implements Processor<String, String, String, String>, EmitOnCommit {
        private final List<Record<String, String>> held = new ArrayList<>();
        private ProcessorContext<String, String> context;

        @Override
        public void init(ProcessorContext<String, String> given) {
            context = given;
        }

        @Override
        public void process(Record<String, String> record) {
            held.add(record);
        }

        @Override
        public void emitPending() {
            held.forEach(context::forward);
            held.clear();
        }
    }

    public static final class Decorating implements ProcessorWrapper {
        private Kind kind = Kind.PLAIN;

        @Override
        public void configure(Map<String, ?> configs) {
            kind = (Kind) configs.get("decorator");
        }

        @Override
        public <K, V, KOut, VOut> WrappedProcessorSupplier<K, V, KOut, VOut> wrapProcessorSupplier(
                String name, ProcessorSupplier<K, V, KOut, VOut> supplier) {
            return new WrappedProcessorSupplier<>() {
                @Override
                public Processor<K, V, KOut, VOut> get() {
                    return switch (kind) {
                        case PLAIN -> new Decorator<>(supplier.get());
                        case LAZY -> new Lazy<>(supplier);
                        case EMITTING -> new Emitting<>(supplier.get());
                    };
                }

                @Override
                public @Nullable Set<StoreBuilder<?>> stores() {
                    return supplier.stores();
                }
            };
        }

        @Override
        public <K, V, VOut> WrappedFixedKeyProcessorSupplier<K, V, VOut> wrapFixedKeyProcessorSupplier(
                String name, FixedKeyProcessorSupplier<K, V, VOut> supplier) {
            return ProcessorWrapper.asWrappedFixedKey(supplier);
        }
    }

    enum Kind {
        PLAIN,
        LAZY,
        EMITTING
    }

    /** Creates the original at the first record. */
    private static final class Lazy<K, V, KOut, VOut> extends ContextualProcessor<K, V, KOut, VOut> {
        private final ProcessorSupplier<K, V, KOut, VOut> supplier;
        private @Nullable Processor<K, V, KOut, VOut> original;

        Lazy(ProcessorSupplier<K, V, KOut, VOut> supplier) {
            this.supplier = supplier;
        }

        @Override
        public void process(Record<K, V> record) {
            if (original == null) {
                original = supplier.get();
                original.init(context());
            }
            original.process(record);
        }
    }

    /** Is called at the commit for its own purposes, and does not pass the call on. */
    private record Emitting<K, V, KOut, VOut>(Processor<K, V, KOut, VOut> original)
            implements Processor<K, V, KOut, VOut>, EmitOnCommit {
        @Override
        public void init(ProcessorContext<KOut, VOut> context) {
            original.init(context);
        }

        @Override
        public void process(Record<K, V> record) {
            original.process(record);
        }

        @Override
        public void emitPending() {}
    }

    private record Decorator<K, V, KOut, VOut>(Processor<K, V, KOut, VOut> original)
            implements Processor<K, V, KOut, VOut> {
        @Override
        public void init(ProcessorContext<KOut, VOut> context) {
            original.init(context);
        }

        @Override
        public void process(Record<K, V> record) {
            original.process(record);
        }

        @Override
        public void close() {
            original.close();
        }
    }
}
