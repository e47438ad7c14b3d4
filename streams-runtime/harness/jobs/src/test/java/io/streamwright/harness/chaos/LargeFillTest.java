package io.streamwright.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import io.streamwright.harness.broker.KafkaLauncher;
import io.streamwright.harness.broker.LocalCluster;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.task.input.CommittedTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Adds views to a large table on Kafka, and prints how long they take to catch up with live input: when they are filled, and
 * when a new application reads the table's topic. Both times include the start of the JVMs. {@code -Drows=N} sets the size.
 */
@Tag("broker")
@Timeout(value = 1, unit = TimeUnit.HOURS)
@EnabledIfSystemProperty(named = "long", matches = "true", disabledReason = "part of the long run")
final class LargeFillTest {
    private static final int ROWS = Integer.getInteger("rows", 5_000_000);
    private static final int PARTITIONS = 4;
    private static final int INSTANCES = 2;
    private static final int CHANGES_PER_POLL = 100;
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(20);
    private static final Duration SILENCE_TIMEOUT = Duration.ofMinutes(1);
    private static final Pattern FILLS = Pattern.compile("task \\d+_(\\d+) fills store \\S+ from store orders");

    private final Map<Integer, LedgerProcess> instances = new HashMap<>();
    private final Stopwatch sinceDeployment = Stopwatch.createUnstarted();
    private LocalCluster cluster;
    private EngineLog log;
    private OrderTables tables;
    private String applicationId;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @BeforeEach
    void writeTables() throws Exception {
        System.out.println("logs and data are in " + directory);
        cluster = LocalCluster.start(
                List.of(Files.createDirectory(directory.resolve("broker"))), KafkaLauncher.classPath(), Map.of());
        log = LogProviders.open(cluster.address(), Map.of());
        create(OrderTables.ORDERS);
        create(OrderTables.CUSTOMERS);
        tables = new OrderTables(log, ROWS);
    }

    @AfterEach
    void close() {
        try (LocalCluster brokers = cluster;
                EngineLog client = log;
                OrderTables writers = tables) {
            instances.values().forEach(LedgerProcess::close);
        }
    }

    @Test
    void instanceIsKilledDuringTheFill_sumAndJoinAreExact() throws Exception {
        deploy("filled", 1);
        awaitConsumed(OrderTables.ORDERS, OrderTables.CUSTOMERS);
        stopInstances();

        deploy("filled", 2);
        killDuringFill();
        double fillSeconds = awaitViews();
        auditAndStop();

        deploy("fresh", 2);
        double inputSeconds = awaitViews();
        auditAndStop();

        System.out.printf(
                Locale.ROOT,
                "%,d rows: filled in %.1f s with a kill, read as input in %.1f s without one (ratio %.2f)%n",
                ROWS,
                fillSeconds,
                inputSeconds,
                fillSeconds / inputSeconds);
    }

    private void create(String topic) {
        log.topics().createIfMissing(new TopicSpec(topic, PARTITIONS, Map.of()));
    }

    private void deploy(String id, int version) throws IOException {
        applicationId = id;
        create(OrderViews.sumsTopic(id));
        create(OrderViews.joinedTopic(id));
        tables.change(CHANGES_PER_POLL); // a task reads these only after its fill
        sinceDeployment.reset().start();
        report("starting version " + version);
        for (int index = 0; index < INSTANCES; index++) {
            start(index, version);
        }
    }

    private void start(int index, int version) throws IOException {
        String name = applicationId + "-" + index;
        List<String> command = new ArrayList<>(List.of(
                LedgerProcess.JAVA, "-Xmx512m", "-XX:+ExitOnOutOfMemoryError", "-XX:+UseParallelGC", "-Xlog:gc"));
        command.addAll(KafkaLauncher.LOG_OPTIONS);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), OrderViews.class.getName()));
        command.addAll(List.of(
                Integer.toString(version),
                applicationId,
                cluster.address(),
                directory.resolve(name).toString()));
        instances.put(index, LedgerProcess.start(new ProcessBuilder(command), FILLS.asPredicate(), directory, name));
    }

    private void killDuringFill() throws IOException, InterruptedException {
        LedgerProcess victim = instances.get(0);
        changeTablesUntil("instance 0 fills", () -> victim.lastReport().isPresent());
        changeTablesUntil(
                "it has committed a part of its fill", () -> committedFillRows(victim) > ROWS / PARTITIONS / 4);
        victim.kill();
        victim.close();
        long rows = committedFillRows(victim);
        assertThat(rows).as("rows of the fill that the kill has interrupted").isPositive();
        report("killed it: the last commit of its task is at row " + rows + " of an unfinished fill");
        start(0, 2);
    }

    /** Returns the committed progress of the task that the instance has last logged; negative outside of a fill. */
    private long committedFillRows(LedgerProcess instance) {
        MatchResult task = FILLS.matcher(instance.lastReport().orElseThrow())
                .results()
                .findFirst()
                .orElseThrow();
        var input = new TopicPartition(OrderTables.ORDERS, Integer.parseInt(task.group(1)));
        String metadata =
                log.topics().lastCommittedOffsets(applicationId).get(input).metadata();
        return CommittedTime.decode(metadata).saved().get("fill/keys");
    }

    /** Follows the rows through the topics on their way, and returns the seconds since the deployment. */
    private double awaitViews() {
        awaitConsumed(OrderTables.ORDERS, OrderTables.CUSTOMERS);
        awaitConsumed(applicationId + "-by-customer-repartition");
        awaitConsumed(applicationId + "-with-customer-subscription-registration-topic");
        awaitConsumed(applicationId + "-with-customer-subscription-response-topic");
        return seconds();
    }

    /** Waits until the application has committed the records that these topics have now. */
    private void awaitConsumed(String... topics) {
        Map<TopicPartition, Long> ends = log.topics().endOffsets(partitionsOf(topics));
        changeTablesUntil("consumed " + List.of(topics), () -> {
            Map<TopicPartition, OffsetAndMetadata> committed = log.topics().lastCommittedOffsets(applicationId);
            return ends.entrySet().stream()
                    .allMatch(end -> committed.containsKey(end.getKey())
                            && committed.get(end.getKey()).offset() >= end.getValue());
        });
    }

    private static List<TopicPartition> partitionsOf(String... topics) {
        return Stream.of(topics)
                .flatMap(topic -> IntStream.range(0, PARTITIONS).mapToObj(number -> new TopicPartition(topic, number)))
                .toList();
    }

    private void changeTablesUntil(String goal, BooleanSupplier isReached) {
        Awaitility.await(goal)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL)
                .atMost(STEP_TIMEOUT)
                .until(() -> {
                    assertInstancesRun();
                    tables.change(CHANGES_PER_POLL);
                    return isReached.getAsBoolean();
                });
        report(goal);
    }

    private void assertInstancesRun() {
        instances
                .values()
                .forEach(instance ->
                        assertThat(instance.isAlive()).as(instance::lastOutput).isTrue());
    }

    private void auditAndStop() throws InterruptedException {
        try (var sums = new Audit(OrderViews.sumsTopic(applicationId), tables.sums());
                var joined = new Audit(OrderViews.joinedTopic(applicationId), tables.joined())) {
            sums.awaitLastChanges();
            joined.awaitLastChanges();
            stopInstances();
            sums.assertExact();
            joined.assertExact();
        }
    }

    private void stopInstances() throws InterruptedException {
        assertInstancesRun();
        instances.values().forEach(LedgerProcess::sendStop);
        for (LedgerProcess instance : instances.values()) {
            instance.awaitEnd(STEP_TIMEOUT);
            instance.close();
        }
        instances.clear();
    }

    private void report(String event) {
        System.out.printf(Locale.ROOT, "%-6s %6.1f s  %s%n", applicationId, seconds(), event);
    }

    private double seconds() {
        return sinceDeployment.elapsed().toMillis() / 1e3;
    }

    /** Compares the last committed value of each key of an output with a batch computation. */
    private final class Audit implements AutoCloseable {
        private final String topic;
        private final List<String> expected;
        private final TopicReader<Integer, String> reader;
        private final BitSet wrongKeys = new BitSet();
        private final int rows;

        Audit(String topic, List<String> expected) {
            this.topic = topic;
            this.expected = expected;
            this.reader = TopicReader.open(log, topic, new IntegerDeserializer(), new StringDeserializer());
            IntStream.range(0, expected.size())
                    .filter(key -> expected.get(key) != null)
                    .forEach(wrongKeys::set);
            this.rows = wrongKeys.cardinality();
        }

        /** Reads until the output is exact or silent. */
        void awaitLastChanges() {
            while (!wrongKeys.isEmpty()) {
                List<ConsumerRecord<Integer, String>> records = reader.poll(SILENCE_TIMEOUT);
                if (records.isEmpty()) {
                    return;
                }
                records.forEach(this::compare);
            }
        }

        void assertExact() {
            reader.readAll().forEach(this::compare);
            assertThat(wrongKeys.cardinality())
                    .as("wrong rows of %s, first at key %d", topic, wrongKeys.nextSetBit(0))
                    .isZero();
            report("all " + rows + " rows of " + topic + " are exact");
        }

        private void compare(ConsumerRecord<Integer, String> record) {
            wrongKeys.set(record.key(), !Objects.equals(record.value(), expected.get(record.key())));
        }

        @Override
        public void close() {
            reader.close();
        }
    }
}
