package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.TopologyConfig;
import io.streamwright.processor.api.FixedKeyProcessorSupplier;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.ProcessorWrapper;
import io.streamwright.processor.api.WrappedFixedKeyProcessorSupplier;
import io.streamwright.processor.api.WrappedProcessorSupplier;
import io.streamwright.testing.Warnings;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BuildSettingsTest {
    @ParameterizedTest
    @CsvSource({
        "default.dsl.store, in_memory",
        "processor.wrapper.class, io.streamwright.runtime.BuildSettingsTest$Unchanged",
        "topology.optimization, all",
        "dsl.combine.counts, true"
    })
    void setting_getsAWarningUnlessTheBuilderHadIt(String name, String value, @TempDir Path directory) {
        try (var harness = new AppHarness(directory)) {
            Properties settings = harness.settings(name, value);
            var configured = new StreamsBuilder(new TopologyConfig(new StreamsConfig(settings)));

            assertThat(warnings(counting(new StreamsBuilder()).build(), settings))
                    .singleElement()
                    .asString()
                    .contains("setting " + name + " has no effect: ");
            assertThat(warnings(counting(configured).build(settings), settings)).isEmpty();
        }
    }

    private static StreamsBuilder counting(StreamsBuilder builder) {
        builder.stream("in").groupByKey().count();
        return builder;
    }

    private static List<String> warnings(Topology topology, Properties settings) {
        return Warnings.of(Topology.class, () -> new StreamsApp(topology, settings).close());
    }

    public static final class Unchanged implements ProcessorWrapper {
        @Override
        public <KIn, VIn, KOut, VOut> WrappedProcessorSupplier<KIn, VIn, KOut, VOut> wrapProcessorSupplier(
                String name, ProcessorSupplier<KIn, VIn, KOut, VOut> supplier) {
            return ProcessorWrapper.asWrapped(supplier);
        }

        @Override
        public <KIn, VIn, VOut> WrappedFixedKeyProcessorSupplier<KIn, VIn, VOut> wrapFixedKeyProcessorSupplier(
                String name, FixedKeyProcessorSupplier<KIn, VIn, VOut> supplier) {
            return ProcessorWrapper.asWrappedFixedKey(supplier);
        }
    }
}
