package io.streamwright.testing.oracle;

import io.streamwright.StreamsConfig;
import io.streamwright.assign.TaskSpec;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.SimulatedInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import org.apache.kafka.common.TopicPartition;

/** Remembers which tasks each disturbance concerns. Only those may get an error, or stop committing. */
final class Exposure {
    /** How long a task may take to notice that a disturbance has ended, or its errors to arrive. */
    private static final long AFTERMATH_MS = 3_000;

    private final SimulatedApp app;
    private final List<Cause> causes = new ArrayList<>();

    /** The end of an outage that instances must wait out to finish their start. */
    private long startsWaitUntilMs = -1;

    Exposure(SimulatedApp app) {
        this.app = app;
    }

    /** Exposes the tasks of an instance. Others may wait too, for its open transactions or for a rebalance. */
    void ofInstance(SimulatedInstance struck, long durationMs) {
        add((instance, task) -> instance == struck, true, durationMs);
    }

    /** Lets all tasks wait, but none fail. */
    void ofDelay(long durationMs) {
        add((instance, task) -> false, true, durationMs);
    }

    void ofTask(TaskId struck, long durationMs) {
        add((instance, task) -> task.equals(struck), false, durationMs);
    }

    /** Exposes the tasks that may read or write a partition. */
    void ofPartition(TopicPartition partition, long durationMs) {
        app.tasks().stream().filter(task -> needs(task, partition)).forEach(task -> ofTask(task.id(), durationMs));
        if (partition.topic().equals(GlobalRows.TOPIC)
                || (partition.topic().equals(DeploymentTopic.nameFor(app.id()))
                        && app.instances().stream().anyMatch(SimulatedInstance::isStarting))) {
            startsWaitUntilMs = Math.max(startsWaitUntilMs, app.elapsedMs() + durationMs);
        }
    }

    /** A start that waits may hold up tasks only if no other instance is there to run them. Call it after each step. */
    void ofWaitingStarts() {
        if (app.elapsedMs() <= startsWaitUntilMs
                && app.instances().stream()
                        .allMatch(instance -> instance.tasks().isEmpty())) {
            ofDelay(startsWaitUntilMs - app.elapsedMs());
            startsWaitUntilMs = -1;
        }
    }

    /** Exposes the readers of a topic for good. */
    void ofDeletedInput(String topic) {
        app.tasks().stream()
                .filter(task -> task.inputs()
                        .containsKey(new TopicPartition(topic, task.id().partition())))
                .forEach(task -> ofTask(task.id(), Integer.MAX_VALUE));
    }

    private boolean needs(TaskSpec task, TopicPartition partition) {
        boolean isSink = app.sinksOf(task).contains(partition.topic());
        // A task that opens an id of its own must rule out an open transaction wherever its sinks can write.
        boolean keepsPartition = partition.topic().equals(Bystanders.OUTPUT)
                && app.setting(StreamsConfig.TRANSACTION_SCOPE_CONFIG) == null;
        return (isSink && (!keepsPartition || partition.partition() == task.id().partition()))
                || task.inputs().containsKey(partition)
                || app.changelogsOf(task).contains(partition)
                || partition.equals(app.cluster().offsetsPartition().name());
    }

    private void add(BiPredicate<SimulatedInstance, TaskId> concerns, boolean delaysAll, long durationMs) {
        causes.add(new Cause(concerns, delaysAll, app.elapsedMs() + durationMs + AFTERMATH_MS));
    }

    boolean mayFail(SimulatedInstance instance, TaskId task) {
        return causes.stream()
                .anyMatch(cause -> app.elapsedMs() <= cause.untilMs && cause.concerns.test(instance, task));
    }

    /** Returns the time from which a task has had no reason to wait. */
    long undisturbedSinceMs(TaskId task) {
        return causes.stream()
                .filter(cause -> cause.delaysAll || cause.concerns.test(null, task))
                .mapToLong(Cause::untilMs)
                .reduce(0, Math::max);
    }

    private record Cause(BiPredicate<SimulatedInstance, TaskId> concerns, boolean delaysAll, long untilMs) {}
}
