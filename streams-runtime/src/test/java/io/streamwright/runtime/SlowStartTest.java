package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.simulated.Partition;
import io.streamwright.log.simulated.Partition.Availability;
import io.streamwright.processor.TaskId;
import io.streamwright.task.Task;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On a simulated cluster, a start that waits holds up no task that another instance can run. */
final class SlowStartTest {
    private static final int TASKS = 4;
    private static final int KEYS = 40;
    private static final long SETTLE_MS = 1_500;

    private final Properties settings = new Properties();

    @TempDir
    private Path directory;

    private SimulatedApp app;
    private SimulatedInstance first;
    private SimulatedInstance second;

    @AfterEach
    void close() {
        app.close();
    }

    @Test
    void globalTopicHasNoLeader_newInstanceTakesNoTaskUntilItHasOne() {
        startFirst();
        partition("names").become(Availability.NO_LEADER);

        assertSecondWaitsUntilAvailable(partition("names"));
    }

    @Test
    void deploymentTopicLacksReplicas_newInstanceTakesNoTaskUntilItHasThem() {
        startFirst();
        Partition deployment = partition(DeploymentTopic.nameFor(app.id()));
        // As after a crash of another start, so that the next one must write the topic.
        Duration timeout = Duration.ofMinutes(1);
        TransactionalWriter crashed = app.cluster()
                .connect("crashed")
                .openWriter(new WriterOptions(deployment.name().topic(), timeout, timeout));
        crashed.begin();
        crashed.append(deployment.name(), 1, new byte[] {'?'}, null, LogRecord.NO_HEADERS);
        app.runUntil("its record is written", crashed.flush()::isDone);
        deployment.become(Availability.TOO_FEW_REPLICAS);

        assertSecondWaitsUntilAvailable(deployment);
    }

    @Test
    void changelogHasNoLeader_otherTasksStillMoveToANewInstance() {
        startFirst();
        partition("app-counts-changelog").become(Availability.NO_LEADER);

        second.start();
        app.runFor(2 * SETTLE_MS);

        assertThat(tasksOf(second)).isNotEmpty().noneMatch(task -> task.partition() == 0);
    }

    @Test
    void restartIsQuick_tasksReturnWithoutMoving() {
        startBoth();
        List<TaskId> before = tasksOf(second);
        app.afterEachStep(() -> assertThat(tasksOf(first)).doesNotContainAnyElementsOf(before));

        restartSecondWithoutGlobalTopic();
        app.runFor(1_000);
        partition("names").become(Availability.AVAILABLE);

        app.runUntil("the tasks have returned", () -> tasksOf(second).equals(before));
    }

    @Test
    void restartKeepsWaiting_itsTasksMove() {
        startBoth();

        restartSecondWithoutGlobalTopic();
        app.runFor(2_000 + SETTLE_MS);

        assertAllTasksCommit();
    }

    @Test
    void restartKeepsWaitingWithinAChosenSessionTimeout_itsTasksStay() {
        settings.put("consumer.session.timeout.ms", 60_000);
        startBoth();
        List<TaskId> before = tasksOf(first);

        restartSecondWithoutGlobalTopic();
        app.runFor(20_000);

        assertThat(tasksOf(first)).isEqualTo(before);
    }

    private void assertSecondWaitsUntilAvailable(Partition needed) {
        second.start();
        app.runFor(SETTLE_MS);

        assertAllTasksCommit();
        assertThat(tasksOf(first)).hasSize(TASKS);

        needed.become(Availability.AVAILABLE);
        app.runUntil("the new instance has its share", () -> tasksOf(second).size() == TASKS / 2);
    }

    private void assertAllTasksCommit() {
        app.write(IntStream.range(0, KEYS)
                .mapToObj(key -> new ProducerRecord<>("in", null, 1L, "key" + key, 1L))
                .toList());
        app.runFor(SETTLE_MS);
        assertThat(app.read("out")).hasSize(KEYS);
    }

    private void startFirst() {
        settings.put(StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG, AppHarness.IN_MEMORY);
        var builder = new StreamsBuilder();
        builder.globalTable("names");
        builder.stream("in")
                .groupByKey()
                .count(Materialized.as("counts"))
                .toStream()
                .to("out");
        app = new SimulatedApp(builder.build(), settings, directory, 0);
        app.createTopic("names", 1);
        app.createTopic("in", TASKS);
        app.createTopic("out", 1);
        app.start();
        app.runFor(SETTLE_MS);
        app.addInstance();
        first = app.instances().getFirst();
        second = app.instances().getLast();
    }

    private void startBoth() {
        startFirst();
        second.start();
        app.runUntil("both have tasks", () -> tasksOf(second).size() == TASKS / 2);
        app.runFor(SETTLE_MS);
    }

    private void restartSecondWithoutGlobalTopic() {
        partition("names").become(Availability.NO_LEADER);
        second.crash();
        second.start();
    }

    private Partition partition(String topic) {
        return app.cluster().partition(new TopicPartition(topic, 0));
    }

    private static List<TaskId> tasksOf(SimulatedInstance instance) {
        return instance.tasks().stream().map(Task::id).sorted().toList();
    }
}
