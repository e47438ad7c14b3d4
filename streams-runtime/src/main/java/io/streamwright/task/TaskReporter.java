package io.streamwright.task;

import com.google.common.collect.Maps;
import io.streamwright.metrics.DropSite;
import io.streamwright.metrics.MetricGroup;
import io.streamwright.metrics.SampledTimer;
import io.streamwright.metrics.TaskWork;
import io.streamwright.store.TaskStores;
import io.streamwright.store.view.Catchup;
import io.streamwright.task.TaskStatus.Stage;
import io.streamwright.task.graph.OperatorWait;
import io.streamwright.task.graph.TaskContext;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.InputQueues;
import io.streamwright.task.input.OffsetKeeper;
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

/** Describes a task for its status, its metrics and the purging of its topics. Confined to the task's thread. */
public final class TaskReporter {
    private static final long TIME_STATUS_INTERVAL_MS = 100;

    private final Task task;
    private final RecordPipeline pipeline;
    private final TaskContext context;
    private final TaskTransaction transaction;
    private final UnaryOperator<String> labels;
    private final RecordPace pace = new RecordPace();

    // Cached, because computing them after every turn would be too slow.
    private TimeStatus time = TimeStatus.NONE;
    private Optional<OperatorWait> operatorWait = Optional.empty();
    private TransactionCounters countersAtTime = TransactionCounters.NONE;
    private long timeDueMs = Long.MIN_VALUE;

    TaskReporter(Task task, RecordPipeline pipeline, TaskTransaction transaction, UnaryOperator<String> labels) {
        this.task = task;
        this.pipeline = pipeline;
        this.context = pipeline.context;
        this.transaction = transaction;
        this.labels = labels;
    }

    /** Returns an immutable snapshot of the task's state, counters and input offsets, which other threads may read. */
    TaskStatus status() {
        InputQueues queues = pipeline.inputs.queues();
        boolean processing = task.isRunning() && (transaction.isReady() || transaction.isCommitting());
        if (processing) {
            refreshTime();
        }
        pace.update(task.processingMs, pipeline.records);
        Map<TopicPartition, Long> positions = new HashMap<>();
        queues.all().forEach(queue -> positions.put(queue.partition(), pipeline.offsets.of(queue)));
        List<TopicPartition> awaited = queues.awaited();
        Optional<TableWait> tableWait = pipeline.tables == null ? Optional.empty() : pipeline.tables.waiting();
        return new TaskStatus(
                task.phase == TaskPhase.RUNNING ? transaction.stateName() : task.phase.name(),
                pipeline.records,
                context.dropped() + pipeline.faults.counts().allDropped(),
                transaction.counters(),
                positions,
                processing ? context.stores().waiting(queues::slowest) : Optional.empty(),
                task.isRunning()
                        && transaction.isIdle()
                        && queues.nonEmptyCount() == 0
                        && !pipeline.hasInitWrites
                        && pipeline.time.isSettled(),
                pipeline.time.progressVersion(),
                time,
                stage(),
                task.isStarted(),
                transaction.calledAtMs(),
                task.backoffEndMs(),
                queues.size(),
                awaited,
                tableWait,
                processing ? operatorWait : Optional.empty(),
                task.lastRecordMs,
                pace.slowRecordMs(),
                workload(queues, !awaited.isEmpty() || tableWait.isPresent()));
    }

    private Workload workload(InputQueues queues, boolean holdsBack) {
        boolean waitsForOthers = pipeline.offsets.anyKeeper(OffsetKeeper::waitsForOtherTasks);
        List<TopicPartition> wanted = new ArrayList<>();
        for (InputQueue queue : queues.all()) {
            if (queue.size() == 0 && !waitsForOthers && !queue.isAtLimit()) {
                wanted.add(queue.partition());
            }
        }
        return new Workload(
                pipeline.commits,
                !waitsForOthers && pipeline.offsets.anyKeeper(OffsetKeeper::wasStalled),
                !transaction.isIdle(),
                queues.size() > 0 && !holdsBack && !waitsForOthers,
                wanted);
    }

    @SuppressWarnings("ReferenceEquality") // the counters are replaced whenever they change
    private void refreshTime() {
        TransactionCounters counters = transaction.counters();
        if (task.lastStepMs >= timeDueMs || counters != countersAtTime) {
            time = pipeline.time.status(labels);
            operatorWait = context.clocks().isHeld()
                    ? pipeline.pendingBeforeInput().map(work -> work.describe(labels))
                    : context.work().waiting(labels);
            countersAtTime = counters;
            timeDueMs = task.lastStepMs + TIME_STATUS_INTERVAL_MS;
        }
    }

    private Stage stage() {
        return switch (task.phase) {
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
        TaskStores stores = context.stores();
        SampledTimer punctuations = pipeline.punctuations.timer;
        return new TaskWork(
                pipeline.records,
                punctuations.count(),
                punctuations.estimatedNanos(),
                stores.restoredRecords(),
                stores.restoredBatches());
    }

    /** Returns how many iterators of processors and queries are open on the stores. */
    public int openIterators() {
        return context.stores().openIterators();
    }

    /** Returns how many records each operator has dropped, by reason. */
    public Map<DropSite, Long> drops() {
        Map<DropSite, Long> drops = context.drops().bySite();
        drops.putAll(pipeline.faults.dropsBySite());
        return drops;
    }

    /** Returns the offset of each input partition below which the task needs no record again. */
    public Map<TopicPartition, Long> purgeableOffsets() {
        return Maps.transformEntries(task.committedOffsets(), pipeline.offsets::purgeableBelow);
    }

    /** Returns the offsets before which changelogs hold only expired windows; none until the stores are restored. */
    public Map<TopicPartition, Long> expiredOffsets() {
        return task.isRunning() ? context.stores().expiredOffsets() : Map.of();
    }

    /** Adds the metrics of the task's input, nodes and stores. */
    public void publishMetrics(MetricGroup group) {
        SampledTimer punctuations = pipeline.punctuations.timer;
        TaskInputs inputs = pipeline.inputs;
        group.sampleWith(punctuations);
        group.totalAndRate("punctuate", "punctuations", punctuations::count);
        group.avgAndMax("punctuate-latency", "duration of a punctuation in ns", punctuations.nanos());
        group.sampleWith(pipeline.taken);
        group.avgAndMax("record-lateness", "time in ms by which a record is behind stream time", pipeline.latenessMs);
        group.totalAndRate(
                "enforced-processing",
                "records processed while another input had none",
                () -> pipeline.enforcedRecords);
        group.value(
                "active-buffer-count", "The number of records fetched and not yet processed", inputs.queues()::size);
        group.total("lost-offsets", "input offsets that were deleted before they were read", inputs::lostOffsets);
        group.total("handed-over-records", "committed input records that came from memory", inputs::handedRecords);
        pipeline.graph.publishMetrics(group, inputs.queues().all());
        TaskStores stores = context.stores();
        group.value(
                "cache-size-bytes-total", "The estimated heap size of uncommitted writes", stores::uncommittedBytes);
        group.totalAndRate("restore", "changelog records restored", stores::restoredRecords);
        group.value(
                "restore-remaining-records-total",
                "The number of changelog offsets left to restore",
                () -> stores.view().restoring().values().stream()
                        .mapToLong(Catchup::missing)
                        .sum());
        stores.publishMetrics(group);
    }
}
