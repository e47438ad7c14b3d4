package io.streamwright.runtime;

import com.google.common.collect.Lists;
import com.google.common.math.LongMath;
import io.streamwright.assign.TaskSpec;
import io.streamwright.loop.LastSteps;
import io.streamwright.loop.Mailbox;
import io.streamwright.metrics.MetricGroup;
import io.streamwright.metrics.WorkerMeter;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.reading.RunLoop;
import io.streamwright.runtime.status.StatusBoard;
import io.streamwright.store.Restorer;
import io.streamwright.task.Task;
import io.streamwright.task.TaskFailure;
import io.streamwright.task.TaskReporter;
import io.streamwright.task.TaskStatus;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The counterpart of a stream thread: polls the input of a set of tasks and runs them. In each round of its loop, every
 * task gets a time slice, called a turn.
 *
 * <p>Confined to its thread, except where noted. Other threads post messages to its {@link Mailbox}. While a task
 * hangs, a {@link StandIn} releases the others.
 */
final class Worker {
    private static final Logger LOG = LoggerFactory.getLogger(Worker.class);

    /**
     * The slots reserved for each task in the worker's message queue: one for the result of its pending transaction
     * call, and a few for control messages.
     */
    private static final int MESSAGES_PER_TASK = 4;

    private static final int CONTROL_MESSAGES = 64;

    /** The time after which the worker polls again between two tasks, rather than waiting until all tasks have run. */
    private static final long READ_INTERVAL_MS = 50;

    private static final int REFRESHES_PER_POLL = 100;
    private static final int MAX_POLLS_PER_REFRESH = 10;

    private final String name;
    private final Engine engine;
    private final WorkerInput input;
    private final Restorer restorer;
    private final AppServices services;
    private final WorkerSettings settings;
    private final RunLoop loop;
    private final Mailbox<Runnable> mailbox;
    private final Map<TaskId, TaskSpec> assigned = new LinkedHashMap<>();
    private final Map<TaskId, ScheduledTask> tasks = new LinkedHashMap<>();
    /** Tasks that were assigned after the worker started and are still initializing or restoring. */
    private final Set<TaskId> arriving = new HashSet<>();
    /**
     * For each revoked task, the callbacks that receive it once it is closed, oldest first. There can be several,
     * because a task can be reassigned repeatedly before it reaches this worker.
     */
    private final Map<TaskId, Deque<Consumer<TaskSpec>>> leaving = new HashMap<>();

    private final CommitSchedule commits;
    private final Ownership ownership;
    private final WorkerMeter meter;
    private final StandIn standIn = new StandIn();
    private final CountDownLatch ended = new CountDownLatch(1);

    /**
     * The tasks in the order in which each loop iteration runs them. The list is replaced rather than modified, because
     * a task may be added during an iteration.
     */
    private List<ScheduledTask> round = List.of();

    /**
     * When the last loop iteration began running the tasks, in monotonic time. A task may not have handled its
     * deadlines after this time yet.
     */
    private long roundStartMs;

    private boolean tasksChanged;
    private boolean busy;
    private boolean ready;
    private boolean closing;
    private boolean retiring;
    // Volatile: set by the closing thread.
    private volatile boolean closeRequested;

    /** Creates a worker. Its initial tasks, {@code first}, are created by {@link #start}. */
    Worker(String name, List<TaskSpec> first, Engine engine) {
        this.name = name;
        first.forEach(task -> assigned.put(task.id(), task));
        this.engine = engine;
        this.services = engine.services();
        this.settings = services.settings().workers();
        this.meter =
                services.metrics().worker(name, services.settings().identity().process());
        this.ownership = new Ownership(engine.membership(), engine.log().blockingCalls(), this::wake);
        this.input = new WorkerInput(name, engine, ownership, meter);
        this.restorer = engine.createRestorer();
        this.loop = new RunLoop(name, services.supervisor());
        this.mailbox = new Mailbox<>(engine.maxTasks() * MESSAGES_PER_TASK + CONTROL_MESSAGES, input::wakeIfBlocked);
        this.commits = engine.writers().scheduleFor(this::wake);
    }

    private void wake() {
        mailbox.post(() -> {});
    }

    /** Makes the worker commit and close all its tasks, then end. Thread-safe. */
    void requestClose() {
        closeRequested = true;
        input.wakeup();
    }

    /** Assigns a task, which must not be open elsewhere. Ignored if the worker is closing. Thread-safe. */
    void assign(TaskSpec task) {
        mailbox.post(() -> receive(task));
    }

    private void receive(TaskSpec spec) {
        if (closing) {
            return; // the task is not open, so there is nothing to close
        }
        TaskId id = spec.id();
        assigned.put(id, spec);
        if (leaving.containsKey(id)) {
            release(id);
            return;
        }
        open(spec);
        arriving.add(id);
    }

    /**
     * Asks the worker to commit and close a task and then give it up. A task that has not reached this worker yet is
     * given up on arrival. Thread-safe.
     *
     * @param next receives the closed task, for example to assign it to another worker; called on this worker's thread
     */
    void revoke(TaskId task, Consumer<TaskSpec> next) {
        mailbox.post(() -> {
            leaving.computeIfAbsent(task, _ -> new ArrayDeque<>()).add(next);
            ifOpen(task, Task::requestClose);
        });
    }

    /** Asks the worker to close a lost task immediately, without committing. Thread-safe. */
    void drop(TaskId task) {
        mailbox.post(() -> ifOpen(task, lost -> {
            lost.takeFailure().ifPresent(Ownership::ignore);
            lost.drop();
            lost.takeFailure().ifPresent(services.supervisor()::shouldRetry); // of closing, which no other owner causes
        }));
    }

    private void ifOpen(TaskId id, Consumer<Task> action) {
        ScheduledTask scheduled = tasks.get(id);
        if (scheduled != null) {
            scheduled.ifOpen(action);
        }
    }

    /** Stops the worker once its tasks are released. Call {@link #revoke} for each of them first. Thread-safe. */
    void requestRetirement() {
        mailbox.post(() -> retiring = true);
    }

    /** Waits up to the timeout for the worker to end, and returns whether it has. Thread-safe. */
    boolean awaitEnd(Duration timeout) {
        try {
            return ended.await(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    boolean hasEnded() {
        return ended.getCount() == 0;
    }

    String name() {
        return name;
    }

    /** Wakes the worker from a blocking poll. Thread-safe. */
    void wakeup() {
        input.wakeup();
    }

    /** Returns whether the calling thread is the worker's. Thread-safe. */
    boolean isCurrent() {
        return loop.isCurrent() || standIn.isCurrent();
    }

    /** Runs until all tasks are closed. Never throws. */
    void run() {
        try {
            standIn.allowDuring(() -> loop.run(this::startWatched, this::isDone, this::step, this::closeWatched));
        } finally {
            ended.countDown();
        }
    }

    private void startWatched() {
        input.watchThread();
        start();
    }

    private void closeWatched() {
        input.endWatch();
        close();
    }

    /** Returns the task that the worker's thread is calling, if any. Thread-safe. */
    Optional<TaskId> occupant() {
        return standIn.occupant();
    }

    /** Commits, closes and releases the revoked tasks on the calling thread, while one task occupies the worker's. Thread-safe. */
    void releaseAroundOccupant() {
        standIn.act(this::stepRevokedTasks);
    }

    /** Returns whether a task is still closing. */
    private boolean stepRevokedTasks() {
        takeResponses();
        boolean anyOpen = false;
        for (ScheduledTask scheduled : round) {
            Task task = scheduled.task();
            if (leaving.containsKey(task.id()) && !standIn.isCalled(task.id())) {
                scheduled.ifOpen(open -> open.step(nowMs()));
                report(scheduled, nowMs());
                anyOpen |= !task.isClosed();
            }
        }
        releaseClosedTasks();
        return anyOpen;
    }

    /** Closes a worker that was never started. Called by the thread that would have started it. */
    void abandon() {
        services.supervisor().threadEnded(name, LastSteps.take(List.of(this::close), null));
        ended.countDown();
    }

    /**
     * Creates the initial tasks and assigns their partitions to the consumer. The tasks initialize during the first
     * iterations of the worker's loop.
     */
    void start() {
        busy = true;
        assigned.values().forEach(this::open);
        applyTaskChanges();
    }

    /** Updates the round and the reader's assignment, once for all tasks that have come or gone. */
    private void applyTaskChanges() {
        if (tasksChanged) {
            tasksChanged = false;
            round = List.copyOf(tasks.values());
            input.assign(round);
        }
    }

    private void open(TaskSpec spec) {
        TaskId id = spec.id();
        int memberSince = ownership.memberSince();
        Task task = engine.createTask(
                spec, input, restorer, event -> mailbox.post(() -> ifOpen(id, open -> open.on(event, nowMs()))));
        ScheduledTask scheduled;
        try {
            scheduled = new ScheduledTask(task, new TaskMeter(meter, id), memberSince, standIn);
            publishMetrics(scheduled);
        } catch (Throwable e) { // from a metrics reporter; the task has already locked its directory
            RuntimeException closeFailure = LastSteps.take(List.of(task::close), null);
            if (closeFailure != null) {
                e.addSuppressed(closeFailure);
            }
            throw e;
        }
        commits.opened(task);
        tasks.put(id, scheduled);
        tasksChanged = true;
        services.localTasks().opened(task.view());
        services.board()
                .opened(new StatusBoard.OpenTask(
                        spec, name, task.watch(), engine.writers().committers().exclusiveId(id)));
    }

    private void publishMetrics(ScheduledTask scheduled) {
        MetricGroup group = scheduled.meter().group();
        scheduled.task().reporter().publishMetrics(group);
        TaskId id = scheduled.task().id();
        StatusBoard board = services.board();
        group.valueNamedAsInClients(
                "records-lag",
                "The number of input offsets left to process",
                services.settings().identity().clientId(),
                () -> board.lag(id));
    }

    boolean isDone() {
        return ownership.isIdle()
                && ((closing && tasks().stream().allMatch(Task::isClosed))
                        || (retiring && tasks.isEmpty() && leaving.isEmpty()));
    }

    /**
     * Runs one iteration of the worker's loop: polls for input, gives each task a time slice and starts due commits.
     * Returns whether there was any work.
     */
    boolean step() {
        beginClosing();
        Duration wait = busy ? Duration.ZERO : untilNextDeadline();
        boolean waitsForChangelogs = restorer.expectsRecords();
        boolean fetched = read(waitsForChangelogs ? Duration.ZERO : wait);
        busy = takeResponses() || fetched;
        busy |= restorer.poll(waitsForChangelogs && !busy ? wait : Duration.ZERO);
        long nowMs = nowMs();
        roundStartMs = nowMs;
        for (ScheduledTask scheduled : round) {
            if (scheduled.task().isClosed() || commits.holdsBack(scheduled.task())) {
                continue;
            }
            if (scheduled.skipTurn()) {
                busy = true;
            } else if (runTurn(scheduled, nowMs)) {
                busy = true;
                long elapsedMs = nowMs() - nowMs;
                scheduled.ranFor(elapsedMs);
                report(scheduled, nowMs);
                if (elapsedMs > 0) {
                    betweenTurns();
                }
                nowMs = nowMs();
            }
        }
        busy |= takeResponses(); // so that a task whose commit has just ended can join the next bundle
        busy |= commitDue();
        for (ScheduledTask scheduled : round) {
            report(scheduled, nowMs);
        }
        busy |= checkOwnership();
        engine.offsetHistory().saveIfDue();
        engine.purge().purgeIfDue(nowMs);
        releaseClosedTasks();
        reportReady();
        restorer.closeIfIdle(this::isOpening);
        meter.report(state());
        return busy;
    }

    private boolean isOpening(int subTopology) {
        return tasks().stream().anyMatch(task -> task.id().subtopology() == subTopology && !task.isStarted());
    }

    private boolean checkOwnership() {
        return !ownership.isIdle() && !standIn.isCurrent() && ownership.step(nowMs(), closing);
    }

    private boolean runTurn(ScheduledTask scheduled, long nowMs) {
        long start = meter.now();
        boolean worked = scheduled.step(nowMs);
        if (worked) {
            scheduled.meter().ran(start, scheduled.task().reporter().work());
        }
        return worked;
    }

    private boolean commitDue() {
        long start = meter.now();
        boolean started = commits.commitDue(round, nowMs());
        meter.committing(start);
        return started;
    }

    private WorkerMeter.State state() {
        if (closing || retiring) {
            return WorkerMeter.State.PENDING_SHUTDOWN;
        }
        return ready && arriving.isEmpty() ? WorkerMeter.State.RUNNING : WorkerMeter.State.PARTITIONS_ASSIGNED;
    }

    /**
     * Between the time slices of two tasks, handles queued messages, starts due commits and polls if a poll is due, so
     * that none of these waits for all tasks to run.
     */
    private void betweenTurns() {
        takeResponses();
        commitDue();
        if (nowMs() - input.lastReadMs() >= READ_INTERVAL_MS) {
            read(Duration.ZERO);
        }
    }

    private void reportReady() {
        if (!ready && tasks().stream().allMatch(Task::isStarted)) {
            ready = true;
            services.supervisor().ready(name);
        }
        arriving.removeIf(id -> {
            Task task = task(id);
            boolean started = task != null && task.isStarted();
            if (started) {
                services.supervisor().ready(id.toString());
            }
            return started;
        });
    }

    /**
     * Removes the revoked tasks that have finished closing, and passes each to the callback given to {@code revoke}.
     */
    private void releaseClosedTasks() {
        for (TaskId id : List.copyOf(leaving.keySet())) {
            Task task = task(id);
            if (task != null && !standIn.isCalled(id) && task.isClosed() && !closing) {
                forget(id);
                release(id);
            }
        }
        applyTaskChanges();
    }

    private void release(TaskId id) {
        Deque<Consumer<TaskSpec>> all = leaving.get(id);
        Consumer<TaskSpec> next = all == null ? null : all.poll();
        TaskSpec spec = assigned.remove(id);
        if (next == null || spec == null) {
            throw new IllegalStateException("worker " + name + " has no task " + id + " to release");
        }
        leaving.computeIfPresent(id, (_, rest) -> rest.isEmpty() ? null : rest);
        next.accept(spec);
    }

    private void forget(TaskId id) {
        ScheduledTask scheduled = Objects.requireNonNull(tasks.remove(id));
        tasksChanged = true;
        commits.removed(scheduled.task());
        services.board().moved(id);
        scheduled.meter().close();
        arriving.remove(id);
    }

    private void report(ScheduledTask scheduled, long nowMs) {
        if (!scheduled.takeReportDue(nowMs, refreshIntervalMs())) {
            return;
        }
        Task task = scheduled.task();
        task.takeFailure().ifPresent(failure -> {
            ownership.check(
                    scheduled.memberSince(), () -> handleFailure(scheduled, failure), () -> Ownership.ignore(failure));
            checkOwnership();
        });
        TaskReporter reporter = task.reporter();
        engine.purge().noteConsumed(task.purgeableOffsets());
        engine.purge().noteExpired(task.expiredOffsets());
        engine.offsetHistory().note(task::committedOffsets, task.isClosed());
        TaskStatus status = task.status();
        // The metrics go first, so that they are complete for a thread that has awaited the status.
        scheduled.meter().report(status, reporter.openIterators(), reporter.drops());
        services.board().publish(task.id(), status);
        if (task.isClosed()) {
            services.board().errors().closed(task.id());
        }
    }

    /** Returns how often a task that does no work is reported. That would otherwise occupy a worker with many tasks. */
    private long refreshIntervalMs() {
        return LongMath.saturatedMultiply(
                settings.pollMs(), Math.min(MAX_POLLS_PER_REFRESH, 1 + round.size() / REFRESHES_PER_POLL));
    }

    /**
     * Handles the messages queued for this worker, such as commit results and task assignments, and returns whether
     * there were any.
     */
    boolean takeResponses() {
        long start = meter.now();
        boolean any = mailbox.drain(Runnable::run);
        meter.committing(start);
        applyTaskChanges();
        return any;
    }

    private long nowMs() {
        return services.clock().monotonicMs();
    }

    private void beginClosing() {
        if (closeRequested && !closing) {
            closing = true;
            busy = true;
            tasks().forEach(Task::requestClose);
        }
    }

    private boolean read(Duration timeout) {
        return input.read(timeout, closing, () -> !mailbox.isEmpty());
    }

    /** Returns when the earliest retry backoff of the worker or its tasks ends, or {@code nowMs} without one. */
    long waitsUntilMs(long nowMs) {
        long soonest = input.notBeforeMs() > nowMs ? input.notBeforeMs() : Long.MAX_VALUE;
        soonest = ownership.nextStepMs() > nowMs ? Math.min(soonest, ownership.nextStepMs()) : soonest;
        for (Task task : tasks()) {
            long untilMs = task.waitsUntilMs();
            soonest = untilMs > nowMs ? Math.min(soonest, untilMs) : soonest;
        }
        return soonest == Long.MAX_VALUE ? nowMs : soonest;
    }

    Collection<Task> tasks() {
        return Lists.transform(round, ScheduledTask::task);
    }

    private @Nullable Task task(TaskId id) {
        ScheduledTask scheduled = tasks.get(id);
        return scheduled == null ? null : scheduled.task();
    }

    private Duration untilNextDeadline() {
        long nowMs = nowMs();
        long deadlineMs = Math.min(nowMs + restorer.maxWaitMs(settings.pollMs()), commits.nextDueMs());
        deadlineMs = Math.min(deadlineMs, Math.max(nowMs, ownership.nextStepMs()));
        for (ScheduledTask scheduled : round) {
            deadlineMs = Math.min(deadlineMs, scheduled.task().nextDeadlineMs(roundStartMs));
        }
        return Duration.ofMillis(Math.max(0, deadlineMs - nowMs));
    }

    private void handleFailure(ScheduledTask scheduled, TaskFailure failure) {
        Task task = scheduled.task();
        if (services.supervisor().shouldRetry(failure) && !closing && !task.isClosed()) {
            long backoffMs = scheduled.noteFailure() ? 0 : settings.retryBackoffMs();
            LOG.warn("task {} tries again in {} ms", task.id(), backoffMs, failure);
            task.resume(nowMs() + backoffMs);
            scheduled.changed();
        }
    }

    /** Closes the tasks and the reader without committing, then throws the first failure, if any. */
    void close() {
        List<Runnable> steps = new ArrayList<>();
        steps.add(commits::close);
        // Not the round, which lacks the latest tasks if opening one of them failed.
        tasks.values().forEach(scheduled -> steps.add(scheduled.task()::close));
        tasks.values().forEach(scheduled -> steps.add(scheduled.meter()::close));
        steps.add(restorer::close);
        steps.add(input::close);
        steps.add(() -> meter.report(WorkerMeter.State.DEAD));
        if (retiring) {
            steps.add(() -> services.metrics().removeWorker(name));
        }
        LastSteps.take(steps);
    }
}
