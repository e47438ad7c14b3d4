package io.streamwright.runtime;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.streamwright.assign.TaskSpec;
import io.streamwright.errors.StreamsException;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.disk.TaskDirectories;
import io.streamwright.runtime.group.LayoutTracker;
import io.streamwright.runtime.group.TaskHolder;
import io.streamwright.runtime.query.WorkerTasks;
import io.streamwright.runtime.reading.Supervisor;
import io.streamwright.runtime.standby.Standbys;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distributes an instance's tasks over a resizable set of workers.
 *
 * <p>To move a task, one worker commits and closes it and another opens it, while other tasks keep running. Workers
 * apply moves in the order decided here; a task reassigned before it arrives is forwarded without being opened.
 *
 * <p><b>Rule: a {@link SlowTasks slow task} shares its worker with no other.</b> A task that hangs keeps its worker, and a
 * new worker gets the other tasks.
 *
 * <p>A hung task keeps a thread to itself until it has not hung for twelve times {@code max.poll.interval.ms}, or for
 * good if it has a store without a changelog. An instance can thus have up to eight threads more than
 * {@code num.stream.threads}. If a second task hangs while it is being closed for that move, the first task cannot
 * continue until the second has closed.
 *
 * <p>Thread-safe: changes take one lock, and the worker lists are copy-on-write.
 */
final class WorkerPool implements TaskHolder {
    private static final Logger LOG = LoggerFactory.getLogger(WorkerPool.class);
    private static final String ASSIGNMENT = "assignment";
    private static final String RESIZE = "the change of workers";

    /**
     * Revoked tasks are released in one rebalance, unless none has closed for this long: the others may be waiting for
     * an unavailable partition or a slow record.
     */
    private static final long HAND_OVER_WAIT_MS = 1_000;

    /** Each has a consumer and its buffers, and a service that is down makes one task hang after another. */
    private static final int MAX_EXTRA_WORKERS = 8;

    private final WorkerSettings settings;
    private final Engine engine;
    private final Supervisor supervisor;
    private final LayoutTracker layout;
    private final Standbys standbys;
    private final TaskDirectories directories;
    private final GroupMembership membership;
    private final SlowTasks slow;
    private final AtomicBoolean isIsolating = new AtomicBoolean();

    private final Consumer<Worker> threads;

    /** The workers that run only a slow task. They are among the {@link #retired}, and end when it leaves them. */
    private final Map<TaskId, Worker> extraWorkers = new ConcurrentSkipListMap<>();
    /** The current or destination worker of each task, including tasks being revoked. */
    private final Map<TaskId, Worker> owners = new HashMap<>();
    /** Each task with the inputs it had when it was assigned. */
    private final Map<TaskId, TaskSpec> specs = new HashMap<>();
    /** Revoked tasks that are still closing. */
    private final Set<TaskId> leaving = new HashSet<>();
    /** Tasks that are closing without a commit because this instance dropped out of the group. */
    private final Set<TaskId> lost = new HashSet<>();
    /**
     * Tasks to reopen once they have closed, because they were assigned here again or their input partitions changed.
     */
    private final Set<TaskId> returning = new HashSet<>();
    // Volatile: replaced under the lock, read by any.
    private volatile List<Worker> workers = List.of();
    // Workers that get no further tasks, but may still have some. Also replaced under the lock.
    private volatile List<Worker> retired = List.of();
    /** Workers that have not been started yet. */
    private List<Worker> waiting = List.of();
    /** The target number of workers, given enough tasks. Initially the configured number. */
    private int targetWorkers;

    private boolean started;

    /** When a revoked task last closed; empty if a rebalance has begun since. */
    private OptionalLong releasedMs = OptionalLong.empty();

    /** Creates a pool with one idle worker, which waits for {@link #start}. */
    WorkerPool(
            Engine engine,
            LayoutTracker layout,
            Standbys standbys,
            TaskDirectories directories,
            Consumer<Worker> threads) {
        this.settings = engine.services().settings().workers();
        this.engine = engine;
        this.supervisor = engine.services().supervisor();

        this.targetWorkers = settings.count();
        this.layout = layout;
        this.standbys = standbys;
        this.directories = directories;
        this.membership = engine.membership();
        this.threads = threads;
        this.slow = new SlowTasks(
                engine.services().clock(), engine.services().settings().maxPollIntervalMs());
        if (!layout.tasks().isEmpty() || !layout.patterns().isEmpty()) {
            supervisor.rebalanceUntilReady(Set.of(ASSIGNMENT));
            var first = new Worker(freeName(0), List.of(), engine);
            supervisor.addInitialThread(first.name());
            admit(first);
        }
    }

    /** Returns the number of tasks on all instances. Thread-safe. */
    int applicationTasks() {
        return layout.tasks().size();
    }

    /** Adds a worker, and starts it if the pool has started. */
    private void admit(Worker worker) {
        workers = ImmutableList.<Worker>builder().addAll(workers).add(worker).build();
        if (started) {
            launch(worker);
        } else {
            waiting =
                    ImmutableList.<Worker>builder().addAll(waiting).add(worker).build();
        }
    }

    /** Sets the number of workers, before the first assignment. */
    synchronized void resize(int count) {
        targetWorkers = count;
        if (count == 0 && !workers.isEmpty()) {
            retire(workers.getFirst());
        }
    }

    synchronized void start() {
        if (!workers.isEmpty()) {
            growFor(targetWorkers);
        }
        started = true;
        takeWaiting().forEach(this::launch);
    }

    /** Closes the unstarted workers when the application shuts down during startup. */
    void abandon() {
        takeWaiting().forEach(Worker::abandon);
    }

    /** Returns the workers that have no thread yet, which the caller must run or close. */
    private synchronized List<Worker> takeWaiting() {
        List<Worker> unstarted = waiting;
        waiting = List.of();
        return unstarted;
    }

    @Override
    public synchronized void run(Set<TaskId> wanted, Set<TaskId> standby) {
        requireKnown(wanted);
        requireKnown(standby);
        if (targetWorkers == 0) {
            runOnly(Set.of(), Set.of());
        } else {
            runOnly(wanted, standby);
        }
    }

    private void runOnly(Set<TaskId> wanted, Set<TaskId> standby) {
        engine.services().board().assignedTasks(wanted);
        Set<TaskId> added = new TreeSet<>();
        for (TaskId task : new TreeSet<>(wanted)) {
            if (!owners.containsKey(task)) {
                added.add(task);
            } else if (leaving.contains(task) || !layout.task(task).equals(specs.get(task))) {
                returning.add(task); // reopens with its current inputs
            }
        }
        returning.retainAll(wanted);
        growFor(owners.size() + added.size());
        assign(added);
        owners.keySet().stream()
                .filter(task -> !leaving.contains(task) && (!wanted.contains(task) || returning.contains(task)))
                .sorted()
                .toList()
                .forEach(task -> revoke(task, false));
        standbys.follow(standby);
        supervisor.done(ASSIGNMENT);
    }

    private void requireKnown(Set<TaskId> given) {
        for (TaskId task : new TreeSet<>(given)) {
            if (!layout.tasks().containsKey(task)) {
                throw new IllegalArgumentException("the group's leader gives this instance task " + task
                        + ", which its topology does not have: run the same topology on all instances");
            }
        }
    }

    @Override
    public synchronized void drop() {
        engine.services().board().assignedTasks(Set.of());
        returning.clear();
        owners.keySet().stream().sorted().toList().forEach(task -> {
            lost.add(task);
            revoke(task, true);
        });
        if (targetWorkers > 0) {
            supervisor.rebalanceUntilReady(Set.of(ASSIGNMENT));
        }
    }

    @Override
    public boolean isUnableToWork() {
        return noteHangs().values().stream()
                        .anyMatch(task -> task.filter(slow::hasReturned).isEmpty())
                || hasClosedLastWorkersTasks();
    }

    /** Returns the hung workers, each with the task that occupies it, which counts as slow from now on. */
    private Map<Worker, Optional<TaskId>> noteHangs() {
        Set<String> names = engine.services().board().hungWorkers().workers();
        Map<Worker, Optional<TaskId>> hung = Maps.toMap(
                all().filter(worker -> names.contains(worker.name()) && !worker.hasEnded())
                        .toList(),
                Worker::occupant);
        hung.values().forEach(task -> task.ifPresent(slow::hangs));
        return hung;
    }

    /** Separates the slow tasks from the others, and ends that for those that have recovered. Call it periodically; it does not block. */
    void isolateSlowTasks(Executor background) {
        Map<Worker, Optional<TaskId>> hung = noteHangs();
        slow.forgetOldHangs();
        if ((hung.isEmpty() && extraWorkers.isEmpty()) || isIsolating.getAndSet(true)) {
            return;
        }
        execute(background, () -> {
            hung.forEach((worker, occupant) -> occupant.ifPresent(task -> {
                replace(worker, task);
                execute(background, worker::releaseAroundOccupant);
            }));
            returnRecoveredTasks();
            isIsolating.set(false);
        });
    }

    private void execute(Executor background, Runnable work) {
        background.execute(() -> {
            try {
                work.run();
            } catch (Throwable e) { // as on a worker's own thread
                supervisor.fatal(new StreamsException("cannot move the tasks of a hung worker: " + e, e));
            }
        });
    }

    private synchronized void replace(Worker hung, TaskId occupant) {
        if (!workers.contains(hung)) {
            return;
        }
        joinExtra().ifPresent(successor -> {
            admit(successor);
            exclude(hung);
            Map<TaskId, Worker> moves = new TreeMap<>(Maps.toMap(tasksOf(hung, Map.of()), _ -> successor));
            moves.remove(occupant);
            move(moves);
            supervisor.done(hung.name());
            if (owners.get(occupant) == hung) {
                extraWorkers.put(occupant, hung);
            } else {
                hung.requestRetirement();
            }
            closeIfMissed(successor);
            LOG.info(
                    "worker {} is left to task {}, and worker {} gets tasks={}",
                    hung.name(),
                    occupant,
                    successor.name(),
                    moves.keySet());
        });
    }

    private Optional<Worker> joinExtra() {
        try {
            return extraWorkers.size() < MAX_EXTRA_WORKERS ? join() : Optional.empty();
        } catch (KafkaException e) {
            LOG.warn("a slow task shares its worker for now, because no other can be created: {}", e.toString());
            return Optional.empty();
        }
    }

    /** A move reopens the task, which could empty a store without a changelog. */
    private synchronized void returnRecoveredTasks() {
        for (TaskId task : extraWorkers.keySet()) {
            if (!slow.isSlow(task) && !leaving.contains(task) && engine.canRestore(spec(task))) {
                move(Map.of(task, idlest(workers, Map.of())));
                endExtraWorker(task);
            }
        }
    }

    private void endExtraWorker(TaskId task) {
        Optional.ofNullable(extraWorkers.remove(task)).ifPresent(Worker::requestRetirement);
    }

    private synchronized boolean hasClosedLastWorkersTasks() {
        return targetWorkers == 0 && owners.isEmpty();
    }

    @Override
    public synchronized Set<TaskId> held() {
        // A lost task that was assigned here again reopens once closed, so no other instance may get it.
        return owners.keySet().stream()
                .filter(task -> !lost.contains(task) || returning.contains(task))
                .collect(Collectors.toSet());
    }

    @Override
    public synchronized void rebalanceBegins() {
        releasedMs = OptionalLong.empty();
    }

    @Override
    public synchronized boolean isReleaseDue() {
        return releasedMs.isPresent() && nowMs() - releasedMs.getAsLong() >= HAND_OVER_WAIT_MS;
    }

    private long nowMs() {
        return engine.services().clock().monotonicMs();
    }

    @Override
    public synchronized Set<TaskId> present() {
        return Set.copyOf(owners.keySet());
    }

    private void growFor(int taskCount) {
        while (workers.size() < Math.min(targetWorkers, taskCount)) {
            Optional<Worker> worker = join();
            if (worker.isEmpty()) {
                return; // the application is closing
            }
            admit(worker.get());
            closeIfMissed(worker.get());
        }
    }

    /**
     * Creates a worker without starting it, and registers its thread so that a shutdown waits for it. Returns empty if
     * the application is closing.
     */
    private Optional<Worker> join() {
        String name = freeName(0);
        if (!supervisor.tryAddThread(name)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new Worker(name, List.of(), engine));
        } catch (Throwable e) {
            supervisor.threadEnded(name, null);
            throw e;
        }
    }

    /** Asks a new worker to close if the application is shutting down, since a concurrent close may have missed it. */
    private void closeIfMissed(Worker worker) {
        if (!supervisor.isActive()) {
            worker.requestClose();
        }
    }

    private void assign(Set<TaskId> added) {
        if (added.isEmpty()) {
            return;
        }
        supervisor.rebalanceUntilReady(added.stream().map(TaskId::toString).collect(Collectors.toUnmodifiableSet()));
        for (TaskId task : added) {
            slow.assigned(task);
            Worker owner = workerFor(task);
            TaskSpec spec = layout.task(task);
            owners.put(task, owner);
            specs.put(task, spec);
            directories.reserve(task, () -> owner.assign(spec));
            standbys.promote(task);
        }
    }

    private Worker workerFor(TaskId task) {
        Optional<Worker> extra = slow.isSlow(task) ? joinExtra() : Optional.empty();
        extra.ifPresent(worker -> {
            extraWorkers.put(task, worker);
            exclude(worker);
            launch(worker);
            closeIfMissed(worker);
        });
        return extra.orElseGet(() -> idlest(workers, Map.of()));
    }

    private void revoke(TaskId task, boolean withoutCommit) {
        Worker owner = owners.get(task);
        if (owner == null) {
            throw new IllegalStateException("task " + task + " has no worker");
        }
        if (withoutCommit) {
            owner.drop(task); // first, or the task could begin to close with a commit
        }
        if (leaving.add(task)) {
            supervisor.done(task.toString());
            owner.revoke(task, this::released);
        }
    }

    /** Called by a worker after it has closed a revoked task. */
    private void released(TaskSpec task) {
        boolean last;
        synchronized (this) {
            directories.release(task.id());
            owners.remove(task.id());
            specs.remove(task.id());
            leaving.remove(task.id());
            lost.remove(task.id());
            endExtraWorker(task.id());
            // The set of tasks may have changed meanwhile; the next assignment will reflect that.
            if (returning.remove(task.id()) && layout.tasks().containsKey(task.id())) {
                assign(Set.of(task.id()));
            }
            last = leaving.isEmpty();
            releasedMs = OptionalLong.of(nowMs());
        }
        if (last) {
            membership.requestRound(); // outside the lock, which the rebalance needs
        }
    }

    private TaskSpec spec(TaskId task) {
        return Objects.requireNonNull(specs.get(task), () -> "task " + task + " is not assigned");
    }

    @Override
    public synchronized int targetWorkers() {
        return targetWorkers;
    }

    private void launch(Worker worker) {
        threads.accept(worker);
    }

    /**
     * Adds a worker, which gets tasks of the others until they are spread evenly.
     *
     * @return its name; empty if the application is closing
     */
    Optional<String> add() {
        Optional<String> name;
        boolean isFirst;
        synchronized (this) {
            isFirst = targetWorkers == 0;
            name = addWorker();
        }
        if (name.isPresent() && (isFirst || engine.log().hasSharedGroups())) {
            membership.requestRound(); // outside the lock, which the rebalance needs
        }
        return name;
    }

    private Optional<String> addWorker() {
        Optional<Worker> joined = join();
        if (joined.isEmpty()) {
            return Optional.empty();
        }
        Worker added = joined.get();
        admit(added);
        if (++targetWorkers == 1) {
            supervisor.rebalanceUntilReady(Set.of(ASSIGNMENT));
        }
        Map<TaskId, Worker> moves = balance(added);
        move(moves);
        closeIfMissed(added);
        LOG.info("worker {} was added and gets tasks={}", added.name(), moves.keySet());
        return Optional.of(added.name());
    }

    private String freeName(int skipped) {
        Set<String> names = workers.stream().map(Worker::name).collect(Collectors.toSet());
        retired.stream().filter(worker -> !worker.hasEnded()).forEach(worker -> names.add(worker.name()));
        return IntStream.iterate(1, number -> number + 1)
                .mapToObj(settings::nameOf)
                .filter(name -> !names.contains(name))
                .skip(skipped)
                .findFirst()
                .orElseThrow();
    }

    private Map<TaskId, Worker> balance(Worker added) {
        Map<TaskId, Worker> moves = new TreeMap<>();
        while (true) {
            Worker busiest = busiest(workers, moves);
            if (load(busiest, moves) - load(added, moves) <= 1) {
                return moves;
            }
            moves.put(tasksOf(busiest, moves).getFirst(), added);
        }
    }

    /**
     * Removes the newest worker other than the calling thread, and moves its tasks to the others.
     *
     * @return the removal, which is complete at once for a worker that has had no task and so no thread yet;
     *     empty if there is none
     */
    Optional<Removal> remove() {
        Optional<Removal> removal = removeWorker();
        if (removal.isPresent() && engine.log().hasSharedGroups()) {
            membership.requestRound();
        }
        return removal;
    }

    private synchronized Optional<Removal> removeWorker() {
        if (targetWorkers == 0) {
            return Optional.empty();
        }
        if (targetWorkers > workers.size()) {
            String name = freeName(targetWorkers - workers.size() - 1);
            targetWorkers--;
            move(Map.of());
            return Optional.of(Removal.ofUnstarted(name));
        }
        Worker newest = workers.getLast();
        Worker removed = newest.isCurrent() && workers.size() > 1 ? workers.get(workers.size() - 2) : newest;
        retire(removed);
        return Optional.of(
                started ? new Removal(removed.name(), removed::awaitEnd) : Removal.ofUnstarted(removed.name()));
    }

    private void retire(Worker removed) {
        List<TaskId> tasks = tasksOf(removed, Map.of());
        exclude(removed);
        List<Worker> rest = workers;
        targetWorkers = rest.size();
        if (rest.isEmpty()) {
            supervisor.rebalanceUntilReady(Set.of(ASSIGNMENT));
            runOnly(Set.of(), Set.of());
        } else {
            Map<TaskId, Worker> moves = new TreeMap<>();
            tasks.forEach(task -> moves.put(task, idlest(rest, moves)));
            move(moves);
        }
        removed.requestRetirement();
        LOG.info("worker {} was removed and releases tasks={}", removed.name(), tasks);
    }

    /** Keeps a worker from getting further tasks. */
    private void exclude(Worker excluded) {
        // In this order, a thread that reads workers and then retired misses no worker.
        retired = Stream.concat(retired.stream().filter(worker -> !worker.hasEnded()), Stream.of(excluded))
                .toList();
        workers = workers.stream().filter(worker -> worker != excluded).toList();
    }

    /** Moves tasks after a change of workers. The state listener hears of a rebalance even if there are none. */
    private void move(Map<TaskId, Worker> moves) {
        supervisor.rebalanceUntilReady(Stream.concat(moves.keySet().stream().map(TaskId::toString), Stream.of(RESIZE))
                .collect(Collectors.toUnmodifiableSet()));
        moves.forEach((task, target) -> {
            Worker owner = owners.put(task, target);
            if (owner == null) {
                throw new IllegalStateException("task " + task + " has no worker");
            }
            owner.revoke(task, target::assign);
        });
        supervisor.done(RESIZE);
    }

    private Worker busiest(List<Worker> all, Map<TaskId, Worker> moves) {
        return all.stream()
                .max(Comparator.comparingInt(worker -> load(worker, moves)))
                .orElseThrow();
    }

    private Worker idlest(List<Worker> all, Map<TaskId, Worker> moves) {
        return all.stream()
                .min(Comparator.comparingInt(worker -> load(worker, moves)))
                .orElseThrow();
    }

    private int load(Worker worker, Map<TaskId, Worker> moves) {
        return tasksOf(worker, moves).size();
    }

    /**
     * Returns the tasks that a worker would have after {@code moves}, in descending order, excluding revoked tasks.
     *
     * @param moves the new worker of each task that is planned to move
     */
    private List<TaskId> tasksOf(Worker worker, Map<TaskId, Worker> moves) {
        return owners.keySet().stream()
                .filter(task -> !leaving.contains(task))
                .filter(task -> moves.getOrDefault(task, owners.get(task)) == worker)
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    /** Returns each worker's tasks, including those still moving to it. */
    synchronized List<WorkerTasks> assignment() {
        return Stream.concat(workers.stream(), extraWorkers.values().stream())
                .map(worker -> {
                    List<TaskId> tasks = tasksOf(worker, Map.of());
                    return new WorkerTasks(
                            worker.name(),
                            Lists.transform(tasks, this::spec),
                            engine.writers().committers().transactionalIds(tasks));
                })
                .toList();
    }

    boolean hasCurrentThread() {
        return all().anyMatch(Worker::isCurrent);
    }

    void requestClose() {
        all().forEach(Worker::requestClose);
    }

    void wakeup() {
        all().forEach(Worker::wakeup);
    }

    private Stream<Worker> all() {
        return Stream.concat(workers.stream(), retired.stream());
    }

    /**
     * A worker that was removed.
     *
     * @param endsWithin waits for the worker to release its tasks, and returns whether it has
     */
    record Removal(String name, Predicate<Duration> endsWithin) {
        static Removal ofUnstarted(String name) {
            return new Removal(name, _ -> true);
        }
    }
}
