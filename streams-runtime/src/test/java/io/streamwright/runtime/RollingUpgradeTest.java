package io.streamwright.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.log.client.LogProviders;
import io.streamwright.process.JavaProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two instances of {@link SlowWindowCounts} are upgraded, one at a time, while they work through a backlog. */
@Tag("broker")
@EnabledIfSystemProperty(named = "upgrade.from", matches = ".+", disabledReason = "needs the class path of a release")
class RollingUpgradeTest {
    private static final int PARTITIONS = 4;
    private static final int RECORDS_PER_PARTITION = 30_000;
    private static final int CUSTOMERS = 7;
    private static final Duration LIMIT = Duration.ofSeconds(90);

    private final String id = "upgrade-" + UUID.randomUUID();
    private final String input = id + "-in";
    private final Process[] instances = new Process[2];

    @TempDir
    private Path directory;

    private AppHarness harness;

    @AfterEach
    void close() {
        Arrays.stream(instances)
                .filter(Objects::nonNull)
                .forEach(process -> process.destroyForcibly().onExit().join());
        harness.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    @Timeout(600)
    void upgradeDuringABacklog_emitsEveryWindowOnceAndComplete(int killed) throws Exception {
        harness = new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address());
        harness.createTopic(input, PARTITIONS);
        SlowWindowCounts.OUTPUTS.forEach(output -> harness.createTopic(id + output, 1));
        List<String> expected = writeBacklog();
        Path brake = Files.createFile(directory.resolve("brake"));
        String current = System.getProperty("java.class.path");
        String released = System.getProperty("upgrade.from")
                + File.pathSeparator
                + Path.of(SlowWindowCounts.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI());

        for (String build : List.of(released, current)) {
            for (int number = 0; number < instances.length; number++) {
                replace(number, build, brake, /* kills= */ killed == number);
                awaitProgress();
            }
        }
        assertThat(committed().values()).allMatch(offset -> offset < RECORDS_PER_PARTITION, "is within the backlog");
        Files.delete(brake);

        for (String output : SlowWindowCounts.OUTPUTS) {
            await().atMost(LIMIT).until(() -> harness.read(id + output).size() >= expected.size());
            assertThat(harness.read(id + output, new StringDeserializer()).stream()
                            .map(result -> result.key() + "=" + result.value())
                            .sorted()
                            .toList())
                    .as(output)
                    .isEqualTo(expected);
        }
    }

    /** Writes a record for each second to each partition, then records that close all windows. Returns the results. */
    private List<String> writeBacklog() {
        long windowMs = SlowWindowCounts.WINDOW.toMillis();
        long startMs = (System.currentTimeMillis() - Duration.ofDays(1).toMillis()) / windowMs * windowMs;
        List<String> keys = IntStream.range(0, PARTITIONS)
                .mapToObj(RollingUpgradeTest::keyOf)
                .toList();
        Map<String, Integer> counts = new HashMap<>();
        List<ProducerRecord<String, String>> records = new ArrayList<>();
        for (int second = 0; second < RECORDS_PER_PARTITION; second++) {
            long timeMs = startMs + 1_000L * second;
            for (int partition = 0; partition < PARTITIONS; partition++) {
                String customer = "customer" + (second + partition) % CUSTOMERS;
                records.add(new ProducerRecord<>(input, null, timeMs, keys.get(partition), customer));
                counts.merge(customer + "@" + timeMs / windowMs * windowMs, 1, Integer::sum);
            }
        }
        long endMs = startMs + 1_000L * RECORDS_PER_PARTITION + 2 * windowMs;
        for (int index = 0; index < PARTITIONS * CUSTOMERS; index++) {
            records.add(new ProducerRecord<>(
                    input, null, endMs, keys.get(index % PARTITIONS), "customer" + index % CUSTOMERS));
        }
        harness.write(input, records);
        return counts.entrySet().stream().map(Object::toString).sorted().toList();
    }

    /** Returns a key of a partition that starts with its number. */
    private static String keyOf(int partition) {
        return Stream.iterate(Integer.toString(partition), shorter -> shorter + "k")
                .filter(key -> KeyPartitioner.partition(key.getBytes(UTF_8), PARTITIONS) == partition)
                .findFirst()
                .orElseThrow();
    }

    private void replace(int number, String classPath, Path brake, boolean kills)
            throws IOException, InterruptedException {
        Process old = instances[number];
        if (old != null && kills) {
            old.destroyForcibly().waitFor();
        } else if (old != null) {
            old.getOutputStream().close();
            assertThat(old.waitFor()).as("exit code").isZero();
        }
        Path home = directory.resolve("instance" + number);
        ProcessBuilder process = JavaProcess.prepare(
                home, SlowWindowCounts.class, harness.address(), id, home.toString(), brake.toString());
        process.command().set(process.command().indexOf("-cp") + 1, classPath);
        instances[number] = process.start();
        assertThat(instances[number].inputReader().readLine()).isEqualTo(SlowWindowCounts.WORKING);
    }

    /** Waits until every input partition has advanced by three windows, and windows have been emitted. */
    private void awaitProgress() {
        Map<Integer, Long> before = committed();
        String output = id + SlowWindowCounts.OUTPUTS.get(0);
        int results = harness.read(output).size();
        await().pollInterval(Duration.ofSeconds(1)).atMost(LIMIT).untilAsserted(() -> {
            assertThat(committed())
                    .hasSize(PARTITIONS)
                    .allSatisfy((partition, offset) -> assertThat(offset)
                            .isGreaterThan(
                                    before.getOrDefault(partition, 0L) + 3 * SlowWindowCounts.WINDOW.toSeconds()));
            assertThat(harness.read(output).size()).as("results").isGreaterThan(results);
        });
    }

    private Map<Integer, Long> committed() {
        Map<Integer, Long> offsets = new HashMap<>();
        harness.log().topics().lastCommittedOffsets(id).forEach((partition, committed) -> {
            if (partition.topic().equals(input)) {
                offsets.put(partition.partition(), committed.offset());
            }
        });
        return offsets;
    }
}
