package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.change.deploy.DeploymentReport;
import io.streamwright.control.SimulatedImage;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.DisturbedReset;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.testing.LongRuns;
import io.streamwright.testing.Warnings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Two instances that run views of two tables, and a consumer of their output. An order's value is its product. */
abstract class OutputsFixture {
    static final RestoreOptions OVERWRITE = RestoreOptions.defaults().overwriting();
    static final View ORDERS = (orders, others) -> to(orders);
    static final View MAPPED = (orders, others) -> to(orders.mapValues(product -> product));

    @TempDir(factory = InMemoryTempDir.class)
    Path directory;

    final Properties settings = new Properties();
    final List<String> warnings = new ArrayList<>();
    SimulatedApp app;
    private int savepoints;
    private long timestamp;

    @BeforeEach
    void createTopics() {
        settings.put("dsl.store.suppliers.class", AppHarness.IN_MEMORY);
        app = new SimulatedApp(build(ORDERS), settings, directory, LongRuns.seed(1));
        app.addInstance();
        List.of("orders", "others").forEach(topic -> app.createTopic(topic, 2));
        app.createTopic("out", 1);
    }

    @AfterEach
    void close() {
        app.close();
    }

    Savepoint save() {
        return app.savepoints().create(directory.resolve("savepoint-" + savepoints++));
    }

    void resetOnly(String topic) {
        ApplicationReset reset = ApplicationReset.of(app.settingsOfTools()).deletingOnly(Set.of(topic));
        DisturbedReset.run(reset, app.settingsOfTools(), app.logOfTools(), false);
    }

    void restore(Savepoint savepoint) {
        note(app.savepoints().restore(savepoint, OVERWRITE));
    }

    void note(List<String> lines) {
        lines.stream()
                .filter(line -> line.matches(".*output \\S+ (is not|keeps) .*"))
                .forEach(warnings::add);
    }

    void run(View view, String... orders) {
        write("orders", orders);
        run(build(view));
    }

    void run(Topology topology) {
        deploy(topology);
        app.runUntil("the outputs are corrected", this::isCorrected);
        app.runUntilQuiet(1_000);
        app.stop(false);
    }

    void interrupt(View view, BooleanSupplier moment) {
        deploy(build(view));
        app.runUntil("the moment of the crash", moment);
        app.stop(true);
    }

    void deploy(Topology topology) {
        note(Warnings.of(DeploymentReport.class, () -> app.deploy(topology)));
        app.runUntil(
                "all tasks are assigned",
                () -> app.instances().stream()
                                .mapToInt(instance ->
                                        instance.hasStarted() ? instance.tasks().size() : 0)
                                .sum()
                        == app.tasks().size());
    }

    boolean isCorrected() {
        return SimulatedImage.of(app.cluster(), "app")
                .deployment()
                .corrections()
                .isEmpty();
    }

    void write(String topic, String... rows) {
        app.write(Arrays.stream(rows)
                .map(Splitter.on('=')::splitToList)
                .map(row -> new ProducerRecord<>(topic, null, timestamp++, row.get(0), Longs.tryParse(row.get(1))))
                .toList());
    }

    void assertExactly(String rows) {
        assertThat(table()).hasToString(rows);
        assertThat(warnings).isEmpty();
    }

    Map<String, Long> table() {
        Map<String, Long> rows = new TreeMap<>();
        app.read("out").forEach(record -> rows.compute(record.key(), (key, former) -> record.value()));
        return rows;
    }

    Topology build(View view) {
        var builder = new StreamsBuilder();
        view.add(
                builder.table("orders", Materialized.as("orders")), builder.table("others", Materialized.as("others")));
        return builder.build(settings);
    }

    static View counts(String store, String prefix) {
        return (orders, others) -> to(orders.groupBy((order, product) -> KeyValue.pair(prefix + product, product))
                .count(Materialized.as(store)));
    }

    static void to(KTable<String, Long> table) {
        table.toStream().to("out");
    }

    interface View {
        void add(KTable<String, Long> orders, KTable<String, Long> others);
    }
}
