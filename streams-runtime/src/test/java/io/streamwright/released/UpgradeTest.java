package io.streamwright.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ObjectArrays;
import io.streamwright.control.StateDescription;
import io.streamwright.control.topic.DeploymentImage;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.drain.ApplicationDrain;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.client.LogProviders;
import io.streamwright.process.JavaProcess;
import io.streamwright.runtime.AppHarness;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The previous release is stopped during a fill and with an orphan, and upgraded by the steps of the release notes. */
@Tag("broker")
@EnabledIfSystemProperty(named = "upgrade.from", matches = ".+", disabledReason = "needs the class path of a release")
class UpgradeTest {
    private static final int CUSTOMERS = 6_000;
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String CURRENT = System.getProperty("java.class.path");

    private final String id = "upgrade-" + UUID.randomUUID();
    private final List<Instance> instances = new ArrayList<>();

    @TempDir
    private Path directory;

    private AppHarness harness;
    private DeploymentTopic topic;
    private Path brake;
    private String released;

    @BeforeEach
    void createTopics() throws Exception {
        harness = new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address());
        topic = new DeploymentTopic(harness.log(), id);
        brake = Files.createFile(directory.resolve("brake"));
        released = System.getProperty("upgrade.from")
                + File.pathSeparator
                + Path.of(UpgradedShop.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI());
        List.of("-customers", "-clicks", "-counts").forEach(name -> harness.createTopic(id + name, 2));
        harness.write(
                id + "-customers",
                IntStream.range(0, CUSTOMERS)
                        .mapToObj(number -> new ProducerRecord<>(
                                id + "-customers",
                                null,
                                System.currentTimeMillis(),
                                "customer" + number,
                                "city" + number % 3))
                        .toList());
        harness.write(id + "-clicks", "ann", "home");
    }

    @AfterEach
    void close() {
        instances.forEach(
                instance -> instance.process.destroyForcibly().onExit().join());
        harness.close();
    }

    @Test
    @Timeout(900)
    void stoppedDuringAFillAndWithAnOrphan_continuesExactly_andKeepsTheReleaseOut() throws Exception {
        Instance first = start(released, "state", 1);
        awaitThat(() -> harness.log().topics().lastCommittedOffsets(id).values().stream()
                        .mapToLong(OffsetAndMetadata::offset)
                        .sum()
                > CUSTOMERS);
        first.stop();
        Instance filling = start(released, "state", 2);
        awaitThat(() -> !counts().isEmpty());

        // Neither an instance nor a command converts the record while the release runs.
        Instance early = start(CURRENT, "other", 2);
        awaitThat(() -> early.count("Stop the instances of older releases") > 0);
        early.stop();
        assertThatThrownBy(() -> ApplicationDrain.of(harness.settings("application.id", id))
                        .drain(LIMIT))
                .hasMessageContaining("has not converted");
        filling.stop();
        DeploymentImage before = topic.read();
        assertThat(before.awaitsConversion()).isTrue();
        assertThat(before.deployment().fill()).isPresent();
        assertThat(filling.count(UpgradedShop.FILLED_ROW)).isBetween(1L, CUSTOMERS - 1L);
        StateDescription orphan = before.deployment().descriptions().get("clicked");
        assertThat(orphan.isOrphaned()).isTrue();
        Map<String, Uuid> topicIds = harness.log()
                .topics()
                .topicIds(before.deployment().topics().orElseThrow().internal().keySet());

        Instance killed = start(CURRENT, "state", 2, "producer.interceptor.classes", UpgradedShop.Halt.class.getName());
        awaitThat(() -> !killed.process.isAlive());
        assertThat(killed.count(UpgradedShop.HALTED)).isOne();
        assertThat(topic.read().awaitsConversion()).isTrue();
        assertThat(topic.read().deployment()).isEqualTo(before.deployment());

        Instance upgraded = start(CURRENT, "state", 2);
        awaitThat(() ->
                upgraded.count(UpgradedShop.FILLED_ROW) > 0 && !topic.read().awaitsConversion());
        assertThat(topic.read().deployment().fill())
                .isEqualTo(before.deployment().fill());
        Files.delete(brake);
        awaitThat(() -> topic.read().deployment().fill().isEmpty());
        harness.write(id + "-customers", "late", "city3");
        Map<String, String> expected = Map.of("city0", "2000", "city1", "2000", "city2", "2000", "city3", "1");
        await().atMost(LIMIT).untilAsserted(() -> assertThat(counts()).isEqualTo(expected));
        upgraded.stop();

        assertThat(filling.count(UpgradedShop.FILLED_ROW) + upgraded.count(UpgradedShop.FILLED_ROW))
                .as("each row once")
                .isEqualTo(CUSTOMERS + 1);
        assertThat(upgraded.count(UpgradedShop.RESTORED_ROWS)).isZero();
        assertThat(harness.log().topics().topicIds(topicIds.keySet())).isEqualTo(topicIds);
        assertThat(topic.read().deployment().descriptions()).containsEntry("clicked", orphan);

        long endOffset = DeploymentTopic.highWatermark(harness.log().topics(), id);
        Instance back = start(released, "state", 2);
        awaitThat(() -> back.count("this-application-was-upgraded") > 0);
        back.stop();
        assertThat(back.count(UpgradedShop.FILLED_ROW)).isZero();
        assertThat(DeploymentTopic.highWatermark(harness.log().topics(), id)).isEqualTo(endOffset);
        assertThat(counts()).isEqualTo(expected);
    }

    private void awaitThat(Callable<Boolean> condition) {
        try {
            await().pollInterval(Duration.ofMillis(500)).atMost(LIMIT).until(condition);
        } catch (ConditionTimeoutException timeout) {
            throw new AssertionError(
                    "the last instance has printed:\n"
                            + instances
                                    .getLast()
                                    .lines()
                                    .filter(line -> !line.equals(UpgradedShop.FILLED_ROW))
                                    .collect(Collectors.joining("\n")),
                    timeout);
        }
    }

    private Map<String, String> counts() {
        Map<String, String> counts = new HashMap<>();
        harness.read(id + "-counts", new StringDeserializer())
                .forEach(record -> counts.put(record.key(), record.value()));
        return counts;
    }

    private Instance start(String classPath, String state, int version, String... settings) throws IOException {
        Path home = directory.resolve(state);
        Path output = directory.resolve("output" + instances.size());
        String[] arguments = {harness.address(), id, home.toString(), Integer.toString(version), brake.toString()};
        ProcessBuilder process =
                JavaProcess.prepare(home, UpgradedShop.class, ObjectArrays.concat(arguments, settings, String.class));
        process.command().set(process.command().indexOf("-cp") + 1, classPath);
        instances.add(new Instance(
                process.redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start(),
                output));
        return instances.getLast();
    }

    private record Instance(Process process, Path output) {
        Stream<String> lines() {
            try {
                return new String(Files.readAllBytes(output), UTF_8).lines();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        long count(String text) {
            return lines().filter(line -> line.contains(text)).count();
        }

        void stop() throws IOException, InterruptedException {
            process.getOutputStream().close();
            process.waitFor();
        }
    }
}
