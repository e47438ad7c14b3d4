package io.streamwright.change.correct;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.change.deploy.DeploymentReport;
import io.streamwright.control.Deployment;
import io.streamwright.control.SimulatedImage;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.simulated.RestrictedLog;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.DisturbedReset;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.runtime.SimulatedApp;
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
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Two instances that run views of two tables, and a consumer of their output. An order's value is its product. */
public abstract class OutputsFixture {
    protected static final RestoreOptions OVERWRITE = RestoreOptions.defaults().overwriting();
    protected static final String MEND =
            "output out may differ from its table. To make it equal, run: streamwright mend out";
    protected static final View ORDERS = (orders, others) -> to(orders);
    protected static final View MAPPED = (orders, others) -> to(orders.mapValues(product -> product));

    @TempDir(factory = InMemoryTempDir.class)
    protected Path directory;

    protected final Properties settings = new Properties();
    protected final List<String> warnings = new ArrayList<>();
    protected SimulatedApp app;
    protected long timestamp;
    private int savepoints;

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

    protected Savepoint save() {
        return app.savepoints().create(directory.resolve("savepoint-" + savepoints++));
    }

    protected void resetOnly(String topic) {
        ApplicationReset reset = ApplicationReset.of(app.settingsOfTools()).deletingOnly(Set.of(topic));
        DisturbedReset.run(reset, app.settingsOfTools(), app.logOfTools(), false);
    }

    protected void restore(Savepoint savepoint) {
        restore(savepoint, OVERWRITE);
    }

    protected void restore(Savepoint savepoint, RestoreOptions options) {
        note(app.savepoints().restore(savepoint, options));
    }

    /** Returns the number of attempts. */
    protected int restoreWithAKillAtEachChange(Savepoint backup) {
        var changesLeft = new AtomicInteger();
        var log = new RestrictedLog();
        log.beforeEachChange = () -> {
            if (changesLeft.decrementAndGet() < 0) {
                throw new CancellationException();
            }
        };
        app.wrapTools(log::around);

        int attempts = 0;
        Throwable failure;
        do {
            changesLeft.set(attempts++);
            failure = catchThrowable(() -> restore(backup));
        } while (failure instanceof CancellationException);
        assertThat(failure).isNull();
        return attempts;
    }

    protected void note(List<String> lines) {
        lines.stream()
                .filter(line -> line.matches(".*output \\S+ (is not|may differ) .*"))
                .forEach(warnings::add);
    }

    protected void run(View view, String... orders) {
        write("orders", orders);
        run(build(view));
    }

    protected void run(Topology topology) {
        deploy(topology);
        app.runUntil("the outputs are corrected", this::isCorrected);
        app.runUntilQuiet(1_000);
        app.stop(false);
    }

    protected void interrupt(View view, BooleanSupplier moment) {
        deploy(build(view));
        app.runUntil("the moment of the crash", moment);
        app.stop(true);
    }

    protected void deploy(Topology topology) {
        note(Warnings.of(DeploymentReport.class, () -> app.deploy(topology)));
        app.runUntil(
                "all tasks are assigned",
                () -> app.instances().stream()
                                .mapToInt(instance ->
                                        instance.hasStarted() ? instance.tasks().size() : 0)
                                .sum()
                        == app.tasks().size());
    }

    protected boolean isCorrected() {
        Deployment recorded = SimulatedImage.of(app.cluster(), "app").deployment();
        return recorded.corrections().isEmpty() && recorded.resends().isEmpty();
    }

    protected void write(String topic, String... rows) {
        app.write(Arrays.stream(rows)
                .map(Splitter.on('=')::splitToList)
                .map(row -> new ProducerRecord<>(topic, null, timestamp++, row.get(0), Longs.tryParse(row.get(1))))
                .toList());
    }

    protected void assertExactly(String rows) {
        assertThat(table()).hasToString(rows);
        assertThat(warnings).isEmpty();
    }

    /** Expects the warning that asks for a mend, and no other. */
    protected void assertAsksForMend() {
        assertThat(warnings).isNotEmpty().allMatch(line -> line.endsWith(MEND));
    }

    protected Map<String, Long> table() {
        Map<String, Long> rows = new TreeMap<>();
        app.read("out").forEach(record -> rows.compute(record.key(), (key, former) -> record.value()));
        return rows;
    }

    protected Topology build(View view) {
        var builder = new StreamsBuilder();
        view.add(
                builder.table("orders", Materialized.as("orders")), builder.table("others", Materialized.as("others")));
        return builder.build(settings);
    }

    protected static View counts(String store, String prefix) {
        return (orders, others) -> to(orders.groupBy((order, product) -> KeyValue.pair(prefix + product, product))
                .count(Materialized.as(store)));
    }

    protected static void to(KTable<String, Long> table) {
        table.toStream().to("out");
    }

    protected interface View {
        void add(KTable<String, Long> orders, KTable<String, Long> others);
    }
}
