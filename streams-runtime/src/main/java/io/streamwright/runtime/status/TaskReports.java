package io.streamwright.runtime.status;

import io.streamwright.assign.TaskSpec;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.InstanceStatus;
import io.streamwright.runtime.TaskReport;
import io.streamwright.runtime.TaskReport.Input;
import io.streamwright.runtime.TaskReport.Restore;
import io.streamwright.runtime.TaskReport.Role;
import io.streamwright.runtime.Wait;
import io.streamwright.runtime.status.StatusBoard.OpenTask;
import io.streamwright.store.view.Catchup;
import io.streamwright.task.TaskStatus;
import io.streamwright.task.graph.TaskEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/**
 * Builds the reports on an instance's tasks from what workers and the {@link LogProbe} have published, without waiting
 * for either. An instance of this class stands for one moment, and is confined to its creator's thread.
 */
public final class TaskReports {

    private static final Comparator<TopicPartition> BY_NAME =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    private final StatusSources sources;
    private final Observation seen;
    private final Diagnosis diagnosis;

    public TaskReports(StatusSources sources) {
        this.sources = sources;
        this.seen = Observation.of(sources);
        this.diagnosis = new Diagnosis(sources, seen);
    }

    /**
     * Returns the status of the instance with all of its tasks.
     *
     * @param state the name of the application's state
     * @param isActive whether it is running or rebalancing
     */
    public InstanceStatus instance(String state, boolean hasFailed, boolean isActive, boolean isRebalancing) {
        List<TaskReport> tasks = all();
        return new InstanceStatus(
                sources.settings().applicationId(),
                seen.wallClockMs(),
                state,
                HealthChecks.liveness(state, hasFailed, sources.board()),
                isActive
                        ? HealthChecks.readiness(isRebalancing, sources.board(), seen, tasks)
                        : new InstanceStatus.Health(false, "The state is " + state + "."),
                tasks,
                seen.errors());
    }

    List<TaskReport> all() {
        Map<TaskId, TaskReport> reports = new TreeMap<>();
        for (TaskSpec task : sources.localTasks().active().orElse(List.of())) {
            if (!seen.open().containsKey(task.id()) && sources.supervisor().isActive()) {
                reports.put(task.id(), unopened(task));
            }
        }
        seen.open().forEach((id, task) -> reports.put(id, active(task)));
        for (TaskId id : sources.localTasks().assignedStandbys()) {
            if (sources.supervisor().isActive()) {
                reports.computeIfAbsent(id, this::standby);
            }
        }
        TaskStatus global = seen.statuses().get(TaskEnvironment.GLOBAL);
        if (!sources.topology().globals().isEmpty()
                && (global != null || !seen.globalRestores().isEmpty())) {
            reports.put(TaskEnvironment.GLOBAL, global(Optional.ofNullable(global)));
        }
        return List.copyOf(reports.values());
    }

    private TaskReport unopened(TaskSpec task) {
        return withoutTimes(
                task.id(),
                Role.ACTIVE,
                "",
                "ASSIGNED",
                0,
                inputs(task.inputs().keySet(), Map.of()),
                List.of(),
                diagnosis.withStandstill(task.id(), List.of(), diagnosis.ofUnopened()));
    }

    private TaskReport active(OpenTask task) {
        TaskId id = task.spec().id();
        TaskStatus status = seen.statuses().getOrDefault(id, TaskStatus.NONE);
        List<Input> inputs = inputs(task.spec().inputs().keySet(), status.positions());
        return new TaskReport(
                id,
                Role.ACTIVE,
                task.thread(),
                status.state(),
                status.records(),
                inputs,
                known(status.time().streamTimeMs()),
                known(status.time().watermarkMs()),
                status.transactions()
                        .lastCommit()
                        .map(commit -> new TaskReport.Commit(
                                seen.wallClockMs() - (seen.nowMs() - commit.atMs()),
                                Duration.ofMillis(commit.latencyMs()))),
                seen.restoresOf(task.spec()),
                diagnosis.withStandstill(id, inputs, diagnosis.ofActive(task, inputs)));
    }

    private TaskReport global(Optional<TaskStatus> status) {
        Map<TopicPartition, Long> positions = status.map(TaskStatus::positions).orElse(Map.of());
        List<Input> inputs = inputs(positions.keySet(), positions);
        String state = status.map(TaskStatus::state).orElse("RESTORING");
        return withoutTimes(
                TaskEnvironment.GLOBAL,
                Role.GLOBAL,
                threadName("global"),
                state,
                status.map(TaskStatus::records).orElse(0L),
                inputs,
                seen.globalRestores(),
                diagnosis.ofFollower(threadName("global"), inputs, seen.globalRestores()));
    }

    private TaskReport standby(TaskId id) {
        Map<TopicPartition, Catchup> offsets = new TreeMap<>(BY_NAME);
        offsets.putAll(sources.localTasks().standbyOffsets(id));
        List<Input> inputs = new ArrayList<>();
        offsets.forEach((changelog, catchup) -> inputs.add(
                new Input(changelog, OptionalLong.of(catchup.position()), OptionalLong.of(catchup.missing()))));
        String thread = threadName("standby");
        return withoutTimes(
                id,
                Role.STANDBY,
                thread,
                "FOLLOWING",
                0,
                inputs,
                List.of(),
                diagnosis.ofFollower(thread, inputs, List.of()));
    }

    private String threadName(String role) {
        return sources.settings().threadNamePrefix() + "-" + role;
    }

    private List<Input> inputs(Collection<TopicPartition> partitions, Map<TopicPartition, Long> positions) {
        return partitions.stream()
                .sorted(BY_NAME)
                .map(partition -> new Input(
                        partition,
                        known(positions.getOrDefault(partition, -1L)),
                        seen.offsets().lag(partition, positions.get(partition))))
                .toList();
    }

    private static OptionalLong known(long value) {
        return value < 0 ? OptionalLong.empty() : OptionalLong.of(value);
    }

    private static TaskReport withoutTimes(
            TaskId id,
            Role role,
            String thread,
            String state,
            long records,
            List<Input> inputs,
            List<Restore> restores,
            Wait wait) {
        OptionalLong none = OptionalLong.empty();
        return new TaskReport(id, role, thread, state, records, inputs, none, none, Optional.empty(), restores, wait);
    }
}
