package io.streamwright.task;

import io.streamwright.metrics.DropSite;
import io.streamwright.metrics.MetricGroup;
import io.streamwright.metrics.TaskWork;
import io.streamwright.store.TaskStores;
import io.streamwright.store.view.Catchup;
import io.streamwright.task.TaskStatus.Stage;
import io.streamwright.task.fault.RecordFaults;
import io.streamwright.task.graph.OperatorWait;
import io.streamwright.task.graph.TaskContext;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.InputQueues;
import io.streamwright.task.input.OffsetKeeper;
import io.streamwright.task.input.TableGate;
import io.streamwright.task.input.TableWait;
import io.streamwright.task.input.TaskInputs;
import io.streamwright.task.time.TimeStatus;
import io.streamwright.transaction.TaskTransaction;
import io.streamwright.transaction.TransactionCounters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;

/** Describes a task for its status and its metrics. Confined to the task's thread. */
public final class TaskReporter {
    private static final long TIME_STATUS_INTERVAL_MS = 100;

    private final RecordPipeline pipeline;
    private final TaskIntake intake;
    private final RecordFaults faults;
    private final TaskContext context;
    private final TaskTransaction transaction;
    private final UnaryOperator<String> labels;
    private final RecordPace pace = new RecordPace();

    // When a turn last processed a record, and how long all such turns have taken.
    private long lastRecordMs = Long.MIN_VALUE;
    private long processingMs;

    // Cached, because computing them after every turn would be too slow.
    private TimeStatus time = TimeStatus.NONE;
    private Optional<OperatorWait> operatorWait = Optional.empty();
    private TransactionCounters countersAtTime = TransactionCounters.NONE;
    private long timeDueMs = Long.MIN_VALUE;

    TaskReporter(
            TaskContext context,
            RecordPipeline pipeline,
            TaskIntake intake,
            RecordFaults faults,
            TaskTransaction transaction,
            UnaryOperator<String> labels) {
        this.pipeline = pipeline;
        this.intake = intake;
        this.faults = faults;
        this.context = context;
        this.transaction = transaction;
        this.labels = labels;
    }

    /** Notes a turn that has processed records. */
    void processed(long startMs, long endMs) {
        lastRecordMs = endMs;
        processingMs += endMs - startMs;
    }

    /** Returns an immutable snapshot of the task's state, counters and input offsets, which other threads may read. */
    TaskStatus status(RunState run) {
        InputQueues queues = intake.inputs().queues();
        boolean processing = run.isRunning() && (transaction.isReady() || transaction.isCommitting());
        if (processing) {
            refreshTime(run.lastStepMs());
        }
        long records = pipeline.work().records();
        pace.update(processingMs, records);
        Map<TopicPartition, Long> positions = new HashMap<>();
        queues.all()
                .forEach(queue ->
                        positions.put(queue.partition(), intake.offsets().of(queue)));
        List<TopicPartition> awaited = queues.awaited();
        Optional<TableWait> tableWait = Optional.ofNullable(intake.tables()).flatMap(TableGate::waiting);
        return new TaskStatus(
                run.phase() == TaskPhase.RUNNING
                        ? transaction.stateName()
                        : run.phase().name(),
                records,
                context.dropped() + faults.counts().allDropped(),
                transaction.counters(),
                positions,
                processing ? context.stores().waiting(queues::slowest) : Optional.empty(),
                run.isRunning() && isSettled(),
                intake.time().progressVersion(),
                time,
                stage(run.phase()),
                run.isStarted(),
                transaction.calledAtMs(),
                run.backoffEndMs(),
                queues.size(),
                awaited,
                tableWait,
                processing ? operatorWait : Optional.empty(),
                lastRecordMs,
                pace.slowRecordMs(),
                workload(queues, !awaited.isEmpty() || tableWait.isPresent()));
    }

    boolean isSettled() {
        return transaction.isIdle() && pipeline.isSettled();
    }

    private Workload workload(InputQueues queues, boolean holdsBack) {
        boolean waitsForOthers = intake.offsets().anyKeeper(OffsetKeeper::waitsForOtherTasks);
        List<TopicPartition> wanted = new ArrayList<>();
        for (InputQueue queue : queues.all()) {
            if (queue.size() == 0 && !waitsForOthers && !queue.isAtLimit()) {
                wanted.add(queue.partition());
            }
        }
        return new Workload(
                pipeline.commits(),
                !waitsForOthers && intake.offsets().anyKeeper(OffsetKeeper::wasStalled),
                !transaction.isIdle(),
                queues.size() > 0 && !holdsBack && !waitsForOthers,
                wanted);
    }

    @SuppressWarnings("ReferenceEquality") // the counters are replaced whenever they change
    private void refreshTime(long nowMs) {
        TransactionCounters counters = transaction.counters();
        if (nowMs >= timeDueMs || counters != countersAtTime) {
            time = intake.time().status(labels);
            operatorWait = pipeline.sources()
                    .describeWait(labels)
                    .or(() -> intake.orders().describeRestriction(labels));
            countersAtTime = counters;
            timeDueMs = nowMs + TIME_STATUS_INTERVAL_MS;
        }
    }

    private Stage stage(TaskPhase phase) {
        return switch (phase) {
            case FAILED, CLOSING_AFTER_FAILURE -> Stage.FAILED;
            case CLOSED -> Stage.CLOSED;
            case CLOSING -> Stage.CLOSING;
            case RUNNING, AWAITING_COMMIT, WRITING_DEAD_LETTERS ->
                switch (transaction.openingState()) {
                    case REINITIALIZING, OPENING -> Stage.OPENING;
                    case RESTORING, REWINDING -> Stage.RESTORING;
                    case READY -> transaction.isEnding() ? Stage.ENDING : Stage.READY;
                    case CLOSED -> Stage.CLOSED;
                };
        };
    }

    /** Returns the work that the task has done since it was created. */
    public TaskWork work() {
        return pipeline.work();
    }

    /** Returns how many iterators of processors and queries are open on the stores. */
    public int openIterators() {
        return context.stores().openIterators();
    }

    /** Returns how many records each operator has dropped, by reason. */
    public Map<DropSite, Long> drops() {
        Map<DropSite, Long> drops = context.drops().bySite();
        drops.putAll(faults.dropsBySite());
        return drops;
    }

    /** Adds the metrics of the task's input, nodes and stores. */
    public void publishMetrics(MetricGroup group) {
        pipeline.publishMetrics(group);
        TaskInputs inputs = intake.inputs();
        group.value(
                "active-buffer-count", "The number of records fetched and not yet processed", inputs.queues()::size);
        group.total("lost-offsets", "input offsets that were deleted before they were read", inputs::lostOffsets);
        group.total("handed-over-records", "committed input records that came from memory", inputs::handedRecords);
        TaskStores stores = context.stores();
        group.value(
                "cache-size-bytes-total",
                "The estimated size of uncommitted writes and cached updates",
                stores::uncommittedBytes);
        group.totalAndRate("restore", "changelog records restored", stores::restoredRecords);
        group.value(
                "restore-remaining-records-total",
                "The number of changelog offsets left to restore",
                () -> stores.view().restoring().values().stream()
                        .mapToLong(Catchup::missing)
                        .sum());
        stores.publishMetrics(group);
    }

    /** The part of a status that only the {@link Task} knows. Times are milliseconds of a monotonic clock. */
    record RunState(TaskPhase phase, boolean isStarted, boolean isRunning, long lastStepMs, long backoffEndMs) {}
}
