package io.streamwright.task;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import io.streamwright.errors.StreamsException;
import io.streamwright.loop.Causes;
import io.streamwright.loop.LastSteps;
import io.streamwright.loop.Owner;
import io.streamwright.metrics.DropSite;
import io.streamwright.metrics.MetricGroup;
import io.streamwright.metrics.TaskWork;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.TaskId;
import io.streamwright.store.view.TaskView;
import io.streamwright.task.TaskPhase.Event;
import io.streamwright.task.TaskStatus.Stage;
import io.streamwright.task.fault.DeadLetterOutput;
import io.streamwright.task.fault.RecordFault;
import io.streamwright.task.fault.RecordFaults;
import io.streamwright.task.fault.RecordHandlers;
import io.streamwright.task.fault.RecordSkippedException;
import io.streamwright.task.graph.OperatorWait;
import io.streamwright.task.graph.ProcessorGraph;
import io.streamwright.task.graph.TaskContext;
import io.streamwright.task.graph.TaskEnvironment;
import io.streamwright.task.graph.TaskTrace;
import io.streamwright.task.graph.TaskWatch;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.InputQueues;
import io.streamwright.task.input.StartOffsets;
import io.streamwright.task.input.TaskInput;
import io.streamwright.task.input.TaskInputs;
import io.streamwright.task.output.Output;
import io.streamwright.task.output.TransactionOutput;
import io.streamwright.task.output.TransactionOutput.Appending;
import io.streamwright.task.time.TimeStatus;
import io.streamwright.transaction.HandOverFailedException;
import io.streamwright.transaction.LogCallFailedException;
import io.streamwright.transaction.Offer;
import io.streamwright.transaction.TaskTransaction;
import io.streamwright.transaction.TransactionCounters;
import io.streamwright.transaction.TransactionEvent;
import io.streamwright.transaction.TransactionFailedException;
import io.streamwright.transaction.TransactionResources;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one sub-topology on one partition of its inputs.
 *
 * <p>{@link TaskPhase} has the life cycle, and {@link #step} the work of each phase. A task commits by itself when its
 * transaction is full or a commit was requested. Its worker schedules the commits that are due by time.
 *
 * <p>Owner: the worker. Times are milliseconds of a monotonic clock.
 */
public final class Task {
    /** A task's time slice on its worker: after this time, {@link #step} starts no further record. */
    public static final long TURN_MS = 5;

    /**
     * The longest commit interval at which tasks commit or flush caches earlier than necessary. A longer interval is
     * taken as a request for fewer table updates.
     */
    public static final long MAX_INTERVAL_FOR_EARLY_OUTPUT_MS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(Task.class);

    /**
     * The longest backoff that a closing task waits for in order to retry a commit or abort. Otherwise the transaction
     * is left to be resolved by the next producer with the task's transactional id.
     */
    private static final long MAX_BACKOFF_WHILE_CLOSING_MS = 5_000;

    private static final long MAX_COMMIT_DELAY_MS = 1_000;
    private static final long TIME_STATUS_INTERVAL_MS = 100;
    private static final long NEVER = Long.MAX_VALUE;

    private final TaskId id;
    private final TaskSettings settings;
    private final TaskContext context;
    private final RecordFaults faults;
    private final TaskInputs inputs;
    private final RecordPipeline pipeline;
    private final TaskTransaction transaction;
    private final Owner owner;
    private final TaskWatch watch;
    private final Optional<TaskTrace> trace;
    private final RecordPace pace = new RecordPace();

    private TaskPhase phase = TaskPhase.RUNNING;
    private boolean started;
    private boolean closeRequested;
    private boolean paused;
    private long closingSinceMs = NEVER;
    private long resumeAtMs = Long.MIN_VALUE;
    private long commitIntervalMs;

    /** Cached, because computing it after every turn would be too slow. */
    private TimeStatus time = TimeStatus.NONE;

    private Optional<OperatorWait> operatorWait = Optional.empty();
    private TransactionCounters countersAtTime = TransactionCounters.NONE;
    private long timeDueMs = Long.MIN_VALUE;
    private long lastStepMs;

    /**
     * An error that occurred while the previous transaction was committing, to be handled when that commit ends. Set in
     * {@link TaskPhase#AWAITING_COMMIT}.
     */
    private @Nullable DeferredError deferred;

    /**
     * The failure whose dead letters must be committed before it is reported. Set in {@link
     * TaskPhase#WRITING_DEAD_LETTERS}.
     */
    private @Nullable DeadLetters deadLetters;

    /**
     * The failure that stopped the task; null if there is none, or the stream thread has collected it with {@code
     * takeFailure}.
     */
    private @Nullable TaskFailure failure;

    /**
     * Creates a task and opens its stores. The first calls of {@code step} bring it to its last commit.
     *
     * @param input the stream thread's consumer, with the task's partitions assigned
     * @param events hands the results of asynchronous calls, such as commits, to the task's stream thread; called by
     *     threads of the log client
     * @param partitionCount returns a live view of the partition count of an output topic, which it may create
     */
    public Task(
            TaskDefinition definition,
            TaskEnvironment environment,
            TaskSettings settings,
            TaskInput input,
            TransactionResources resources,
            InstanceServices instance,
            Consumer<TransactionEvent> events,
            Function<String, IntSupplier> partitionCount) {
        this.id = environment.taskId();
        this.settings = settings;
        this.commitIntervalMs = settings.commitIntervalMs();
        this.owner = new Owner("task " + id);
        this.context = new TaskContext(
                environment,
                settings.time(),
                definition.subTopology(),
                definition.globals()::readOnly,
                definition.stores(),
                settings.stateMemoryMaxBytes());
        this.watch = new TaskWatch(context.cursor(), definition.subTopology()::label);
        try {
            this.trace = instance.tracing().map(context::trace);
            Output output = new TransactionOutput(trace.map(this::tracedAppend).orElse(this::append), partitionCount);
            RecordHandlers handlers = trace.map(spans -> settings.handlers().reportingTo(spans::failed))
                    .orElse(settings.handlers());
            this.faults = new RecordFaults(
                    handlers,
                    output,
                    new DeadLetterOutput(
                            output,
                            environment.clock(),
                            environment.applicationId(),
                            instance.history(),
                            Maps.toMap(definition.inputs().keySet(), input.lookups()::topicId)));

            var graph =
                    new ProcessorGraph(definition.subTopology(), context, output, faults, settings.defaultExtractor());
            List<InputQueue> queues = definition.inputs().entrySet().stream()
                    .map(source -> new InputQueue(source.getKey(), graph.source(source.getValue())))
                    .toList();
            this.inputs = new TaskInputs(
                    id,
                    new InputQueues(queues, settings.maxIdleMs()),
                    new StartOffsets(
                            input.lookups(),
                            definition.offsetResets(),
                            definition.requireNeverCommitted(),
                            environment.clock()),
                    input,
                    settings.maxBufferedRecords());
            this.pipeline = new RecordPipeline(
                    definition, settings, context, graph, faults, inputs, instance, resources.writer());
            context.work()
                    .connect(instance.work(), action -> events.accept(nowMs -> action.run()), pipeline::catchUpOf);
            this.transaction = new TaskTransaction(resources, context.stores(), pipeline, events);
        } catch (Throwable e) {
            context.stores().close();
            throw e;
        }
    }

    /**
     * Writes an output record in the task's transaction. The sinks call this method because they must be built before
     * the transaction object exists.
     */
    private void append(
            TopicPartition partition,
            long timestamp,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Header[] headers) {
        transaction.append(partition, timestamp, key, value, headers);
    }

    /** The dead letters of a failed task commit apart from its work, so no span could learn their outcome. */
    private Appending tracedAppend(TaskTrace spans) {
        Appending plain = this::append;
        Appending traced = spans.sendingTo(plain);
        return (partition, timestamp, key, value, headers) -> (phase == TaskPhase.WRITING_DEAD_LETTERS ? plain : traced)
                .append(partition, timestamp, key, value, headers);
    }

    /** Does a bounded amount of work, and returns whether there was any. */
    public boolean step(long nowMs) {
        owner.check();
        lastStepMs = nowMs;
        watch.turnStarted(nowMs);
        try {
            return switch (phase) {
                case RUNNING -> run(nowMs);
                case AWAITING_COMMIT -> awaitCommit(nowMs);
                case WRITING_DEAD_LETTERS -> writeDeadLetters(nowMs);
                case CLOSING, CLOSING_AFTER_FAILURE -> continueClosing(nowMs);
                case FAILED, CLOSED -> false;
            };
        } catch (Throwable e) {
            failed(e, nowMs);
            return true;
        } finally {
            watch.turnEnded();
        }
    }

    /** Handles the result of an asynchronous call that the task's transaction made, such as a commit or an abort. */
    public void on(TransactionEvent event, long nowMs) {
        guarded(() -> event.deliver(nowMs), nowMs);
    }

    private void guarded(Runnable action, long nowMs) {
        owner.check();
        watch.turnStarted(nowMs);
        try {
            action.run();
        } catch (Throwable e) {
            failed(e, nowMs);
        } finally {
            watch.turnEnded();
        }
    }

    private void move(Event event) {
        phase = phase.after(event, closeRequested);
    }

    // ---- processing and committing

    private boolean run(long nowMs) {
        if (nowMs < resumeAtMs) {
            return false;
        }
        if (transaction.step(nowMs)) {
            return true;
        }
        if (!started) {
            started = transaction.isReady();
            return started;
        }
        if (commitIfFull(nowMs)) {
            return true;
        }
        if (!mayProcess() || nowMs < transaction.notBeforeMs()) {
            return false;
        }
        inputs.skipGaps();
        if (!pipeline.hasWork(nowMs) || paused) {
            return context.stores().flushIfDue();
        }
        transaction.open(nowMs);
        long recordsBefore = pipeline.records();
        pipeline.process(nowMs, nowMs + Math.min(TURN_MS, commitIntervalMs));
        if (commitIntervalMs == 0) {
            context.requestCommit();
        }
        long endMs = context.environment().monotonicMs();
        pace.turnEnded(nowMs, endMs, pipeline.records() - recordsBefore);
        commitIfFull(endMs);
        return true;
    }

    private boolean mayProcess() {
        return transaction.isReady()
                || (transaction.isCommitting() && pipeline.limits().mayOverlap());
    }

    /** Commits the open transaction if it has reached a size limit or a commit was requested. Returns whether it did. */
    private boolean commitIfFull(long nowMs) {
        boolean isFull = transaction.isOpen() && pipeline.limits().isFull();
        if (isFull) {
            transaction.commit(nowMs);
        }
        return isFull;
    }

    /**
     * Returns the monotonic time at which work in the open transaction began; {@link Long#MAX_VALUE} if the task has no
     * transaction that {@link #commit} could commit now.
     */
    public long committableSinceMs() {
        return phase == TaskPhase.RUNNING && transaction.isOpen() ? transaction.workSinceMs() : NEVER;
    }

    /**
     * Starts the commit of the open transaction without waiting for it to complete. {@link #committableSinceMs} tells
     * whether there is such a transaction.
     */
    public void commit(long nowMs) {
        context.requestCommit();
        guarded(() -> commitIfFull(nowMs), nowMs);
    }

    /** Offers the task the records of other tasks' commits, and returns whether it will work on some. */
    public boolean offer(Function<TopicPartition, List<? extends Offer>> offers) {
        owner.check();
        HandedInput handed = handedInput();
        if (isRunning() && !paused && waitsForNoRetry() && pipeline.takesOffers()) {
            handed.accept(offers);
            if (transaction.isCommitting()) {
                handed.stop(); // its transaction was full, so that the writers must slow down
            }
        }
        return handed.hasMore();
    }

    private boolean waitsForNoRetry() {
        return (transaction.isReady() || transaction.isCommitting())
                && lastStepMs >= Math.max(resumeAtMs, transaction.notBeforeMs());
    }

    public HandedInput handedInput() {
        return pipeline.handedInput();
    }

    /** Makes the next call of {@code step} commit, including writes that a test made directly to a store. */
    public void requestCommit(long nowMs) {
        owner.check();
        if (transaction.isIdle()) {
            if (context.stores().uncommittedBytes() == 0) {
                return;
            }
            transaction.open(nowMs);
        }
        context.requestCommit();
    }

    /** Sets whether the task holds back records and punctuations. It still opens, restores and commits. */
    public void setPaused(boolean newPaused) {
        paused = newPaused;
    }

    /** Changes the commit interval; 0 commits each record by itself. */
    public void commitEvery(long intervalMs) {
        owner.check();
        commitIntervalMs = intervalMs;
        pipeline.commitEvery(intervalMs);
    }

    /** Returns the estimated heap size of the uncommitted store writes. */
    public long uncommittedBytes() {
        return context.stores().uncommittedBytes();
    }

    public long commitIntervalMs() {
        return commitIntervalMs;
    }

    /**
     * Returns how long a commit may be delayed beyond the commit interval: a quarter of the time then left until the
     * transaction timeout, and at most a second.
     */
    public long maxCommitDelayMs() {
        return Math.min(MAX_COMMIT_DELAY_MS, Math.max(0, settings.transactionTimeoutMs() - commitIntervalMs) / 4);
    }

    /** Rolls back all work since the last commit. No commit may be in flight. */
    public void abort(Throwable cause, long nowMs) {
        owner.check();
        transaction.abort(cause, nowMs);
    }

    // ---- failures

    private void failed(Throwable error, long nowMs) {
        // It can strike inside a store, which a rewind would not repair. The worker ends with it.
        Throwables.throwIfInstanceOf(error, OutOfMemoryError.class);
        LogCallFailedException call = LogCallFailedException.in(error);
        String where = call == null || call.isFromUserCode() ? context.location() : "";
        if (transaction.isCommitting()) {
            // The error belongs to the next transaction, and must not affect the one that is committing.

            deferred = new DeferredError(error, where);
            move(Event.FAILURE_DEFERRED);
        } else {
            recover(error, where, nowMs);
        }
    }

    private boolean awaitCommit(long nowMs) {
        DeferredError pending = requireNonNull(deferred);
        if (transaction.isReady()) {
            deferred = null;
            move(Event.COMMIT_DECIDED);
            recover(pending.error(), pending.where(), nowMs);
            return true;
        }
        if (closeRequested && !transaction.isEndingBy(latestRetryMs(nowMs))) {
            LOG.warn(
                    "task {} closes before a failure could be handled; its input is not committed",
                    id,
                    pending.error());
            close();
            return true;
        }
        return transaction.step(nowMs);
    }

    private void recover(Throwable error, String where, long nowMs) {
        LogCallFailedException call = LogCallFailedException.in(error);
        try {
            if (error instanceof RecordSkippedException) {
                try {
                    pipeline.rewindingToSkip();
                } finally {
                    transaction.abort(error, nowMs);
                }
            } else if (Causes.of(error).anyMatch(HandOverFailedException.class::isInstance)) {
                transaction.handOverFailed(error, nowMs);
            } else if (call != null) {
                transaction.failed(call, nowMs);
            } else if (error instanceof TransactionFailedException) {
                report(new TaskFailure(id, "", error));
            } else {
                abortAndReport(error instanceof TaskFailure known ? known : new TaskFailure(id, where, error), nowMs);
            }
        } catch (TransactionFailedException fatal) {
            if (error instanceof RecordFault fault) {
                abortAndReport(new TaskFailure(id, "", fault.escalatedTo(fatal)), nowMs);
            } else {
                report(new TaskFailure(id, where, fatal));
            }
        } catch (Throwable rollbackFailure) {
            if (rollbackFailure != error) {
                rollbackFailure.addSuppressed(error);
            }
            report(new TaskFailure(id, where, rollbackFailure));
        }
    }

    /**
     * Aborts the transaction and reports {@code fault} to the stream thread. If it has dead letters, the report waits
     * until they are written, because it may stop the application.
     */
    private void abortAndReport(TaskFailure fault, long nowMs) {
        if (!fault.deadLetters().isEmpty() && (phase == TaskPhase.RUNNING || phase == TaskPhase.CLOSING)) {
            deadLetters = new DeadLetters(fault, transaction.counters().commits());
            move(Event.DEAD_LETTERS_PENDING);
        } else {
            report(fault);
        }
        transaction.abort(fault, nowMs);
    }

    private boolean writeDeadLetters(long nowMs) {
        DeadLetters pending = requireNonNull(deadLetters);
        if (transaction.counters().commits() > pending.commitsBefore()) {
            deadLetters = null;
            report(pending.failure());
            return true;
        }
        if (closeRequested && transaction.notBeforeMs() > nowMs + MAX_BACKOFF_WHILE_CLOSING_MS) {
            report(new TaskFailure(
                    id, "", new StreamsException("the application closes before the time of the next attempt")));
            return true;
        }
        if (!transaction.isReady() || nowMs < transaction.notBeforeMs()) {
            return transaction.step(nowMs);
        }
        transaction.commitOutputOnly(() -> faults.write(pending.failure().deadLetters()), nowMs);
        return true;
    }

    private void report(TaskFailure fault) {
        if (failure == null && (phase == TaskPhase.FAILED || phase == TaskPhase.CLOSING_AFTER_FAILURE)) {
            LOG.debug("task {} has already reported a failure, and its rollback failed too", id, fault);
            return;
        }
        if (deferred != null) {
            fault.addSuppressed(deferred.error());
        }
        failure = deadLetters == null ? fault : deadLetters.notWritten(fault);
        deferred = null;
        deadLetters = null;
        move(Event.FAILURE_REPORTED);
    }

    /** Returns and clears the failure that stopped the task; empty if there is none. */
    public Optional<TaskFailure> takeFailure() {
        Optional<TaskFailure> taken = Optional.ofNullable(failure);
        failure = null;
        return taken;
    }

    /** Lets a failed task try again, not before the given time. */
    public void resume(long notBeforeMs) {
        owner.check();
        if (phase == TaskPhase.FAILED) {
            resumeAtMs = notBeforeMs;
            move(Event.RESUMED);
        }
    }

    // ---- closing

    /** Asks the task to commit all work and then close, which happens in later calls of {@code step}. */
    public void requestClose() {
        owner.check();
        closeRequested = true;
        move(Event.CLOSE_REQUESTED);
    }

    private boolean continueClosing(long nowMs) {
        if (transaction.isEndingBy(latestRetryMs(nowMs))) {
            return transaction.step(nowMs);
        }
        if (phase == TaskPhase.CLOSING && transaction.isIdle() && pipeline.needsLastCommit()) {
            transaction.open(nowMs);
        }
        if (phase == TaskPhase.CLOSING && transaction.isOpen()) {
            transaction.commit(nowMs);
        } else {
            drop();
        }
        return true;
    }

    /**
     * Returns until when a closing task may repeat a commit or abort. It gives up after one transaction timeout, so that
     * a partition without a leader holds up neither the shutdown nor the task's next owner.
     */
    private long latestRetryMs(long nowMs) {
        closingSinceMs = Math.min(closingSinceMs, nowMs);
        return Math.min(nowMs + MAX_BACKOFF_WHILE_CLOSING_MS, closingSinceMs + settings.transactionTimeoutMs());
    }

    /** Closes at once, and reports an exception of a closing processor through {@link #takeFailure}. */
    public void drop() {
        boolean reportedBefore = phase == TaskPhase.CLOSING_AFTER_FAILURE;
        try {
            close();
        } catch (RuntimeException e) {
            if (reportedBefore) {
                LOG.debug("task {} has already reported a failure, and closing it failed too", id, e);
            } else {
                // The exception only adds the processor's name to the user's.
                report(new TaskFailure(id, context.location(), e).bareInKafkaStreams());
            }
        }
    }

    /**
     * Closes the task without committing. Uncommitted local work is dropped, and an open transaction is left to be
     * aborted by the next producer with the task's transactional id.
     */
    public void close() {
        owner.check();
        if (isClosed()) {
            return;
        }
        move(Event.RESOURCES_RELEASED);

        LastSteps.take(List.of(
                pipeline::closeProcessors,
                transaction::close,
                () -> trace.ifPresent(TaskTrace::rewound),
                context.stores()::close,
                owner::release));
    }

    // ---- status

    public TaskId id() {
        return id;
    }

    public TaskInputs inputs() {
        return inputs;
    }

    /** Returns whether the stores were restored at least once. */
    public boolean isStarted() {
        return started;
    }

    /** Returns whether the task takes input. */
    public boolean isRunning() {
        return started && phase == TaskPhase.RUNNING;
    }

    /** Returns whether a call has completed, or a timer is due. */
    public boolean hasDueWork() {
        return isRunning() && context.work().untilDueMs() == 0;
    }

    /** Returns whether a commit is in flight. */
    public boolean isCommitting() {
        return transaction.isCommitting();
    }

    /** Returns whether all work is committed or rolled back. */
    public boolean isIdle() {
        return phase == TaskPhase.FAILED || transaction.isIdle();
    }

    public boolean isClosed() {
        return phase == TaskPhase.CLOSED;
    }

    /** Returns the stores by name as processors see them, with uncommitted writes. */
    public Map<String, StateStore> stores() {
        owner.check();
        return context.stores().all();
    }

    /** Returns the committed content of the stores, for other threads. */
    public TaskView view() {
        return context.stores().view();
    }

    /** Adds the metrics of the task's input, nodes and stores. */
    public void publishMetrics(MetricGroup group) {
        pipeline.publishMetrics(group);
    }

    /** Returns how many input records and results of calls were processed, aborted ones included. */
    public long recordsAndResults() {
        return pipeline.records() + context.work().results();
    }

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

    /** Returns an immutable snapshot of the task's state, counters and input offsets, which other threads may read. */
    public TaskStatus status() {
        InputQueues queues = inputs.queues();
        boolean processing = isRunning() && (transaction.isReady() || transaction.isCommitting());
        return new TaskStatus(
                phase == TaskPhase.RUNNING ? transaction.stateName() : phase.name(),
                pipeline.records(),
                context.dropped() + faults.counts().allDropped(),
                transaction.counters(),
                pipeline.positions(),
                processing ? context.stores().waiting(queues::slowest) : Optional.empty(),
                isRunning()
                        && transaction.isIdle()
                        && queues.nonEmptyCount() == 0
                        && !pipeline.hasInitWrites()
                        && pipeline.time().isSettled(),
                pipeline.time().progressVersion(),
                processing ? time() : time,
                stage(),
                started,
                transaction.calledAtMs(),
                Math.max(resumeAtMs, transaction.notBeforeMs()),
                queues.size(),
                queues.awaited(),
                pipeline.tableWait(),
                processing ? operatorWait : Optional.empty(),
                pace.lastRecordMs(),
                pace.slowRecordMs());
    }

    private TimeStatus time() {
        if (lastStepMs >= timeDueMs || !transaction.counters().equals(countersAtTime)) {
            time = pipeline.timeStatus();
            operatorWait = pipeline.operatorWait();
            countersAtTime = transaction.counters();
            timeDueMs = lastStepMs + TIME_STATUS_INTERVAL_MS;
        }
        return time;
    }

    private Stage stage() {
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

    /** Returns the object through which other threads see the task during a turn. */
    public TaskWatch watch() {
        return watch;
    }

    /** Returns the committed offset of each input partition. */
    public Map<TopicPartition, Long> committedOffsets() {
        owner.check();
        Map<TopicPartition, Long> offsets = new HashMap<>();
        transaction.committed().forEach((partition, offset) -> offsets.put(partition, offset.offset()));
        return offsets;
    }

    /** Returns the offset of each input partition below which the task needs no record again. */
    public Map<TopicPartition, Long> purgeableOffsets() {
        return pipeline.purgeableOffsets(committedOffsets());
    }

    /** Returns the offsets before which changelogs hold only expired windows; none until the stores are restored. */
    public Map<TopicPartition, Long> expiredOffsets() {
        return isRunning() ? context.stores().expiredOffsets() : Map.of();
    }

    /** Returns the end of the backoff or timeout that the task waits for; a time in the past if there is none. */
    public long waitsUntilMs() {
        if (phase == TaskPhase.FAILED || isClosed()) {
            return Long.MIN_VALUE;
        }
        return Math.max(resumeAtMs, transaction.isReady() ? transaction.notBeforeMs() : transaction.nextStepMs());
    }

    /**
     * Returns the monotonic time at which {@link #step} must be called even if no input or broker response arrives,
     * such as the end of a backoff; {@link Long#MAX_VALUE} if there is none.
     */
    public long nextDeadlineMs(long nowMs) {
        if (phase == TaskPhase.FAILED || isClosed()) {
            return NEVER;
        }
        long backoffEndMs = Math.max(resumeAtMs, transaction.notBeforeMs());
        if (backoffEndMs > nowMs) {
            return backoffEndMs;
        }
        long timerMs = phase == TaskPhase.RUNNING && !paused ? pipeline.untilTimerMs() : NEVER;
        long stepMs = Math.max(nowMs, transaction.nextStepMs());
        return timerMs != NEVER && mayProcess() ? Math.min(stepMs, nowMs + timerMs) : stepMs;
    }

    private record DeferredError(Throwable error, String where) {}

    /**
     * A failure with dead letters to write. They are known to be committed once the task's commit count exceeds {@code
     * commitsBefore}.
     */
    private record DeadLetters(TaskFailure failure, long commitsBefore) {
        TaskFailure notWritten(Throwable cause) {
            failure.addSuppressed(new IllegalStateException(
                    failure.deadLetters().size() + " dead letters could not be written: " + cause.getMessage(), cause));
            return failure;
        }
    }
}
