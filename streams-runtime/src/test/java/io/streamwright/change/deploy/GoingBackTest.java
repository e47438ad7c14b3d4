package io.streamwright.change.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.Topology;
import io.streamwright.control.Deployment;
import io.streamwright.control.DeploymentTopic;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.Logs;
import io.streamwright.process.JavaProcess;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.testing.Warnings;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The previous release, in a process of its own, and this one take turns with {@link OrderViews}. */
@Tag("broker")
@EnabledIfSystemProperty(named = "upgrade.from", matches = ".+", disabledReason = "needs the class path of a release")
final class GoingBackTest {
    private static final int ORDERS = 200;

    private final String id = "back-" + UUID.randomUUID();
    private final String[] settings = {"application.id", id, "statestore.uncommitted.max.bytes", "1024"};

    @TempDir
    private Path directory;

    private AppHarness harness;

    @BeforeEach
    void writeOrders() {
        harness = new AppHarness(
                directory.resolve("state"),
                Logs.installed(),
                KafkaBroker.shared().address());
        harness.createTopic(id + "-orders", 1);
        OrderViews.OUTPUTS.forEach(output -> harness.createTopic(id + output, 1));
        harness.write(
                id + "-orders",
                IntStream.range(0, ORDERS)
                        .boxed()
                        .flatMap(number -> Stream.of("o" + number, "bob ann"))
                        .toArray(String[]::new));
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @Test
    void upgradeAndBack_writesNothingAndWarnsOfNothing() throws Exception {
        runReleased(0, true);
        Map<String, Integer> records = countRecords();

        assertThat(run(0, true)).isEmpty();
        assertThat(recorded().graph()).isPresent();
        assertThat(runReleased(0, true)).isEmpty();
        assertThat(recorded().graph()).isEmpty();
        assertThat(run(0, true)).isEmpty();

        assertThat(countRecords()).isEqualTo(records);
    }

    @Test
    void goesBackDuringAFill_fillAndCorrectionEnd() throws Exception {
        run(0, false);
        String shuffled = id + "-people-1-repartition";
        Topology failing = OrderViews.of(id, 1, false, () -> {
            if (!harness.readBytes(shuffled).isEmpty()) {
                throw new IllegalStateException("interrupts the fill");
            }
        });
        try (StreamsApp app = harness.app(failing, harness.settings(settings))) {
            app.start();
            assertThat(AppHarness.awaitFailure(app)).hasRootCauseMessage("interrupts the fill");
        }
        assertThat(recorded().fill()).isPresent();

        assertThat(runReleased(1, false))
                .singleElement()
                .asString()
                .contains("orphaned=[store people-0")
                .doesNotContain("graph");

        assertThat(table("-people")).isEqualTo(Map.of("ann", "" + ORDERS));
    }

    @Test
    void goesBackDuringACorrection_correctionEnds() throws Exception {
        run(0, false);
        Savepoints savepoints = Savepoints.of(harness.settings(settings));
        Savepoint sellers = savepoints.create(directory.resolve("saved"));
        run(1, false);
        savepoints.restore(sellers, RestoreOptions.defaults().overwriting());
        assertThat(recorded().corrections().all()).isNotEmpty();
        assertThat(recorded().graph()).isPresent();

        runReleased(0, false);

        assertThat(table("-people")).isEqualTo(Map.of("bob", "" + ORDERS));
    }

    @Test
    void goesBackToAVersionWithAnOrphan_orphanIsRebuilt() throws Exception {
        run(0, true);
        harness.write(id + "-orders", "o0", null, "o1", "cid ann");
        run(0, false);
        int results = harness.read(id + "-first").size();

        runReleased(0, true);

        assertThat(table("-copy")).hasSize(ORDERS - 1).containsEntry("o1", "cid ann");
        assertThat(harness.read(id + "-first")).hasSize(results);
    }

    /** Returns the warnings of the start. */
    private List<String> run(int person, boolean copies) {
        return Warnings.of(DeploymentReport.class, () -> {
            try {
                harness.runToEnd(OrderViews.of(id, person, copies, () -> {}), settings);
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
    }

    private List<String> runReleased(int person, boolean copies) throws Exception {
        Path file = directory.resolve("app.properties");
        Files.write(
                file,
                harness.settings(settings).entrySet().stream()
                        .map(setting -> setting.getKey() + "="
                                + (setting.getValue() instanceof Class<?> type ? type.getName() : setting.getValue()))
                        .toList());
        Path log = directory.resolve("released.log");
        ProcessBuilder process =
                JavaProcess.prepare(directory, OrderViews.class, file.toString(), "" + person, "" + copies);
        Path tests = Path.of(OrderViews.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        process.command()
                .set(
                        process.command().indexOf("-cp") + 1,
                        System.getProperty("upgrade.from") + File.pathSeparator + tests);

        int status = process.redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start()
                .waitFor();

        assertThat(status).as(Files.readString(log)).isZero();
        return Files.readAllLines(log).stream()
                .filter(line -> line.contains("WARN") && line.contains("Deployment"))
                .toList();
    }

    private Deployment recorded() {
        return new DeploymentTopic(harness.log(), id).read().deployment();
    }

    private Map<String, Integer> countRecords() {
        return Maps.toMap(
                Sets.filter(
                        harness.log().topics().names(),
                        topic -> topic.startsWith(id)
                                && !topic.endsWith("-repartition")
                                && !topic.endsWith("-heartbeats")
                                && !topic.equals(DeploymentTopic.nameFor(id))),
                topic -> harness.readBytes(topic).size());
    }

    private Map<String, String> table(String output) {
        Map<String, String> rows = new TreeMap<>();
        harness.read(id + output, new StringDeserializer())
                .forEach(record -> rows.compute(record.key(), (key, old) -> record.value()));
        return rows;
    }
}
