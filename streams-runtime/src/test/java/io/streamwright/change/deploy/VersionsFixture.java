package io.streamwright.change.deploy;

import com.google.common.collect.ObjectArrays;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.control.RecordedState;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.migration.EarlierState;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.testing.Warnings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Runs one version of an application after another, each to the end of its input. An order's value is its seller and its buyer. */
public abstract class VersionsFixture {
    @TempDir(factory = InMemoryTempDir.class)
    protected Path directory;

    protected AppHarness harness;

    @BeforeEach
    void createTopics() {
        harness = new AppHarness(directory);
        List.of("orders", "cities", "events", "a", "b").forEach(topic -> harness.createTopic(topic, 2));
        harness.write("orders", "o1", "bob ann");
        harness.write("cities", "ann", "rome", "bob", "oslo");
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    protected static void to(String topic, KTable<String, ?> table) {
        table.toStream().mapValues(value -> Objects.toString(value, null)).to(topic);
    }

    protected String table(String topic) {
        Map<String, String> rows = new TreeMap<>();
        harness.read(topic, new StringDeserializer())
                .forEach(record -> rows.compute(record.key(), (key, old) -> record.value()));
        return rows.toString();
    }

    protected String warningsOf(Consumer<StreamsBuilder> version, String... settings) {
        return Warnings.of(DeploymentReport.class, () -> run(version, settings)).toString();
    }

    protected void run(Consumer<StreamsBuilder> version, String... settings) {
        try {
            harness.runToEnd(
                    build(version, settings),
                    ObjectArrays.concat(
                            settings,
                            new String[] {"dsl.store.suppliers.class", AppHarness.IN_MEMORY, "watermark.idle.ms", "50"},
                            String.class));
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    protected Topology build(Consumer<StreamsBuilder> version, String... settings) {
        var builder = new StreamsBuilder();
        version.accept(builder);
        return builder.build(harness.settings(settings));
    }

    protected void rewriteRecords(UnaryOperator<RecordedState> change) {
        EarlierState.rewrite(harness.log(), change);
    }

    protected static KTable<String, String> orders(StreamsBuilder builder) {
        return builder.table("orders", Materialized.as("orders"));
    }
}
