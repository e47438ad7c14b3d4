package io.streamwright.runtime;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.streamwright.loop.Owner;
import io.streamwright.loop.Pause;
import io.streamwright.processor.TaskId;
import io.streamwright.task.Task;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets another thread act for a worker whose own thread is occupied by one task.
 *
 * <p><b>Rule: whichever thread acts for the worker holds the lock, except during a call to a task.</b> A stand-in that gets the
 * lock may therefore use the worker and all tasks that are not being called, even if another stand-in hangs in one. If its own
 * call returns meanwhile, the worker's thread waits for the stand-ins' calls, and must then expect those tasks to be closed.
 *
 * <p>Thread-safe. A worker without a thread of its own takes no lock, and has no stand-in.
 */
final class StandIn {

    private final ReentrantLock lock = new ReentrantLock();

    private final Condition callEnded = lock.newCondition();
    private final Set<TaskId> calledByStandIns = new HashSet<>();

    /** The calls that are left to the thread which is already calling the task. */
    private final ListMultimap<TaskId, Runnable> postponed = ArrayListMultimap.create();

    private @Nullable Thread worker;

    // Volatile: set by each new stand-in, which ends the one before.
    private volatile @Nullable Thread latest;

    // Volatile: written under the lock, read by any thread.
    private volatile @Nullable TaskId occupant;

    /** Runs the worker's loop on the calling thread. */
    void allowDuring(Runnable loop) {
        lock.lock();
        try {
            worker = Thread.currentThread();
            loop.run();
        } finally {
            lock.unlock();
        }
    }

    /** Makes a call to a task, after the one that another thread may still be making. */
    void run(TaskId task, Runnable call) {
        if (isCalled(task)) {
            postponed.put(task, call);
        } else {
            call(task, () -> {
                call.run();
                return true;
            });
        }
    }

    /** Makes a call to a task that is not being called, and returns its result. */
    @SuppressWarnings("LockNotBeforeTry") // the lock is released for the try block
    boolean call(TaskId task, BooleanSupplier call) {
        if (!lock.isHeldByCurrentThread()) {
            return call.getAsBoolean();
        }
        boolean result;
        callBegins(task);
        lock.unlock();
        try {
            result = call.getAsBoolean();
        } finally {
            lock.lock();
            callEnds(task);
        }
        if (postponed.containsKey(task)) {
            run(task, postponed.get(task).remove(0));
        }
        return result;
    }

    private void callBegins(TaskId task) {
        if (Thread.currentThread() == worker) {
            occupant = task;
        } else {
            calledByStandIns.add(task);
        }
    }

    private void callEnds(TaskId task) {
        if (Thread.currentThread() == worker) {
            while (!calledByStandIns.isEmpty()) {
                callEnded.awaitUninterruptibly();
            }
            occupant = null;
        } else {
            calledByStandIns.remove(task);
            callEnded.signal();
        }
    }

    /** Returns the task that the worker's thread is calling, if any. */
    Optional<TaskId> occupant() {
        return Optional.ofNullable(occupant);
    }

    /** Returns whether a thread is calling the task. For the thread that acts for the worker. */
    boolean isCalled(TaskId task) {
        return task.equals(occupant) || calledByStandIns.contains(task);
    }

    /** Takes steps as a stand-in until one returns false, no task occupies the worker, or another stand-in begins. */
    void act(BooleanSupplier step) {
        latest = Thread.currentThread();
        while (latest == Thread.currentThread() && tryStep(step)) {
            Pause.forMs(Task.TURN_MS);
        }
    }

    private boolean tryStep(BooleanSupplier step) {
        if (!lock.tryLock()) {
            return false;
        }
        try {
            return worker != null && occupant != null && Owner.onBehalfOf(worker, step::getAsBoolean);
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether the calling thread is a stand-in. */
    boolean isCurrent() {
        return Thread.currentThread() != worker && Owner.isCaller(worker);
    }
}
