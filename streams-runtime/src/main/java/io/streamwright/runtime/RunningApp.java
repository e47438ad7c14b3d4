package io.streamwright.runtime;

import io.streamwright.log.GroupMembership;
import io.streamwright.log.LogClient;
import io.streamwright.loop.LastSteps;
import io.streamwright.loop.LoopThread;
import io.streamwright.runtime.group.RebalanceParticipant;
import io.streamwright.runtime.query.WorkerTasks;
import io.streamwright.runtime.standby.Standbys;
import io.streamwright.task.GlobalTask;
import io.streamwright.task.TaskDefinition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** The components of a started application. Set by the starting thread, and readable by any thread. */
final class RunningApp {
    /** How long to wait for a shutdown request to reach the other instances. */
    private static final Duration STOP_LIMIT = Duration.ofSeconds(10);

    private final LogClient log;
    /** Stop the background threads, before anything else is closed. */
    private final List<Runnable> backgroundStops = new CopyOnWriteArrayList<>();
    // Volatile: set once by the starting thread.
    private volatile @Nullable RebalanceParticipant seat;
    private volatile @Nullable GroupMembership membership;
    private volatile @Nullable ProgressMeter meter;
    private volatile @Nullable WorkerPool workers;
    private volatile @Nullable Standbys standbys;
    private volatile @Nullable GlobalTask globalTask;
    private volatile @Nullable GlobalLoop globalLoop;
    // Volatile: set by the closing thread, read by the releasing thread.
    private volatile boolean keepsPlace;

    RunningApp(LogClient log) {
        this.log = log;
    }

    LogClient log() {
        return log;
    }

    void seat(RebalanceParticipant made) {
        seat = made;
    }

    /** Asks all instances to shut down, through a rebalance. */
    void stopAll(String reason) {
        RebalanceParticipant taken = seat;
        GroupMembership joined = membership;
        if (taken != null && joined != null) {
            taken.requestStop(reason);
            joined.requestRound();
        }
    }

    void stopOnRelease(Runnable stop) {
        backgroundStops.add(stop);
    }

    void joined(GroupMembership joined) {
        membership = joined;
    }

    GroupMembership membership() {
        return required(membership);
    }

    void meter(ProgressMeter made) {
        meter = made;
    }

    ProgressMeter meter() {
        return required(meter);
    }

    private static <T> T required(@Nullable T part) {
        if (part == null) {
            throw new IllegalStateException("the application is still starting");
        }
        return part;
    }

    void workers(WorkerPool made) {
        workers = made;
    }

    void standbys(Standbys made) {
        standbys = made;
    }

    /** Returns the name of the standby thread; empty during startup. */
    Optional<String> standbyName() {
        return Optional.ofNullable(standbys).map(Standbys::name);
    }

    /** Returns the tasks' view of the global stores, which may be opened later. */
    TaskDefinition.GlobalStores globalStores() {
        return (name, reader) -> {
            GlobalTask stores = globalTask;
            return stores == null ? Optional.empty() : stores.readOnly(name, reader);
        };
    }

    WorkerPool workers() {
        return required(workers);
    }

    /** Returns the target number of workers, or the configured number during startup. */
    int wantedWorkers(int ofSettings) {
        WorkerPool pool = workers;
        return pool == null ? ofSettings : pool.wantedWorkers();
    }

    /** Adds a worker and requests a rebalance. */
    Optional<String> addWorker() {
        Optional<String> added = workers().add();
        added.ifPresent(any -> tellGroup());
        return added;
    }

    /** Removes a worker and requests a rebalance. */
    Optional<Worker> removeWorker() {
        Optional<Worker> removed = workers().remove();
        removed.ifPresent(any -> tellGroup());
        return removed;
    }

    private void tellGroup() {
        if (log.hasSharedGroups()) {
            membership().requestRound();
        }
    }

    /** Returns the workers' tasks; none while the application is starting. */
    List<WorkerTasks> workerTasks() {
        WorkerPool pool = workers;
        return pool == null ? List.of() : pool.assignment();
    }

    /** Takes ownership of the global task and its loop. */
    void global(GlobalTask task, GlobalLoop loop) {
        globalTask = task;
        globalLoop = loop;
    }

    /** Starts the threads. Workers start only after any global stores are restored. */
    void startLoops() {
        WorkerPool pool = workers();
        GlobalLoop loop = globalLoop;
        if (loop == null) {
            pool.start();
        } else {
            LoopThread.startLasting(loop.name(), () -> loop.run(pool::start, pool::giveUp));
        }
    }

    boolean isOwnThread() {
        WorkerPool pool = workers;
        GlobalLoop loop = globalLoop;
        Standbys copies = standbys;
        RebalanceParticipant taken = seat;
        return (pool != null && pool.hasCurrentThread())
                || (taken != null && taken.isAskedByThisThread())
                || (loop != null && loop.isCurrent())
                || (copies != null && copies.isCurrent());
    }

    /** Makes the instance remain in the group when it closes. */
    void keepPlace() {
        keepsPlace = true;
    }

    void closeWorkers() {
        WorkerPool pool = workers;
        if (pool != null) {
            pool.requestClose();
        }
        Standbys copies = standbys;
        if (copies != null) {
            copies.requestClose();
        }
        GlobalLoop loop = globalLoop;
        if (loop != null) {
            loop.requestClose();
        }
    }

    void wakeWorkers() {
        WorkerPool pool = workers;
        if (pool != null) {
            pool.wakeup();
        }
    }

    /** Closes the global stores, the membership and the log client, then throws the first failure, if any. */
    void release() {
        List<Runnable> steps = new ArrayList<>(backgroundStops);
        GlobalTask stores = globalTask;
        if (stores != null) {
            steps.add(stores::close); // here, as no loop that may read them is left
        }
        GroupMembership joined = membership;
        RebalanceParticipant taken = seat;
        if (joined != null && taken != null) {
            taken.awaitStopTold(STOP_LIMIT);
            steps.add(keepsPlace ? joined::suspend : joined::close);
        }
        steps.add(log::close);
        LastSteps.take(steps);
    }
}
