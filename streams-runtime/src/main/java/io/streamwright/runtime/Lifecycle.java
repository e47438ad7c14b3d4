package io.streamwright.runtime;

import com.google.common.base.Throwables;
import io.streamwright.runtime.StreamsApp.State;
import io.streamwright.runtime.StreamsApp.StateListener;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLoggerFactory;

/**
 * The application's state machine, driven by the readiness and termination of its workers.
 *
 * <p>Thread-safe. The listener is called outside the lock, in transition order, on a thread that caused a transition.
 */
final class Lifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(Lifecycle.class);

    private static final String GROUP = "the group's decision";

    private final String applicationId;
    private final Runnable release;
    private final Runnable onChange;
    private final CountDownLatch ended = new CountDownLatch(1);
    private final Queue<Change> changes = new ArrayDeque<>();
    /** Names of workers, and ids of tasks that move, that the application waits for; also {@link #GROUP}. */
    private final Set<String> notReady = new HashSet<>();

    private final Set<String> running = new HashSet<>();
    private State state = State.CREATED;
    private @Nullable StateListener listener;
    private @Nullable Throwable failure;
    private @Nullable Thread teller;

    /**
     * Creates a life cycle in state {@code CREATED}.
     *
     * @param release frees the application's resources; called once, after the last worker has stopped
     * @param onChange called after each transition, to wake waiting threads
     */
    Lifecycle(String applicationId, Runnable release, Runnable onChange) {
        this.applicationId = applicationId;
        this.release = release;
        this.onChange = onChange;
    }

    synchronized State state() {
        return state;
    }

    /** Returns the first failure, or null if there was none. */
    synchronized @Nullable Throwable failure() {
        return failure;
    }

    synchronized void listener(StateListener newListener) {
        if (state != State.CREATED) {
            throw new IllegalStateException(
                    "a state listener can only be set before start(), but the state is " + state);
        }
        this.listener = newListener;
    }

    /** Enters {@code REBALANCING}, or returns false if the application is already closed. */
    boolean starting() {
        return move(State.REBALANCING, "start");
    }

    synchronized int workersAlive() {
        return running.size();
    }

    /** Registers workers that must become ready before the application is {@code RUNNING}. */
    synchronized void workersStarting(Set<String> names) {
        running.addAll(names);
        notReady.addAll(names);
    }

    /** Registers an additional worker without tasks, or returns false if the application is shutting down. */
    synchronized boolean workerJoining(String name) {
        return state.isRunningOrRebalancing() && running.add(name);
    }

    /** Enters {@code REBALANCING} until these tasks are ready on their new workers. */
    void moving(Set<String> tasks) {
        synchronized (this) {
            notReady.addAll(tasks);
        }
        move(State.REBALANCING, "tasks " + tasks + " move");
    }

    /** Enters {@code REBALANCING} until {@link #groupDecided} is called. */
    void awaitGroup() {
        synchronized (this) {
            notReady.add(GROUP);
        }
        move(State.REBALANCING, "the group decides");
    }

    /** Signals that the assignment has arrived and its new tasks are registered. */
    void groupDecided() {
        ready(GROUP);
    }

    /** Stops waiting for a revoked task. */
    void leaving(String task) {
        ready(task);
    }

    /** Marks a worker or a moved task as ready, and enters {@code RUNNING} if it was the last. */
    void ready(String name) {
        synchronized (this) {
            if (!notReady.remove(name) || !notReady.isEmpty() || state != State.REBALANCING) {
                return;
            }
        }
        move(State.RUNNING, "all tasks are ready");
    }

    /**
     * Begins the shutdown.
     *
     * @param cause the failure, or null for a requested close
     * @return whether the caller must stop the workers; false if shutdown had already begun
     */
    boolean ending(@Nullable Throwable cause) {
        State next = cause == null ? State.PENDING_SHUTDOWN : State.PENDING_ERROR;
        State old;
        synchronized (this) {
            old = state;
            if (cause != null && !state.hasCompletedShutdown()) {
                recordFailure(cause); // also during close(), whose last commit may fail
            }
            if (!enter(next)) {
                return false;
            }
        }
        announce(next, old, cause == null ? "close" : "failure: " + cause.getMessage());
        return true;
    }

    /** Keeps the first failure. Without a logging backend it is printed, or the process would end without a word. */
    private synchronized void recordFailure(Throwable cause) {
        if (failure != null) {
            return;
        }
        failure = cause;
        if (LoggerFactory.getILoggerFactory() instanceof NOPLoggerFactory) {
            System.err.print("application " + applicationId + " failed (add an SLF4J provider to see its log): "
                    + Throwables.getStackTraceAsString(cause));
        }
    }

    /** Unregisters a stopped worker, and completes the shutdown if it was the last. */
    void workerEnded(String name, @Nullable RuntimeException cause) {
        boolean last;
        synchronized (this) {
            running.remove(name);
            last = running.isEmpty();
            if (cause != null) {
                recordFailure(cause);
            }
        }
        if (last) {
            end();
        }
    }

    /** Releases resources and enters the final state. No worker may be running. */
    void end() {
        try {
            release.run();
        } catch (Throwable e) {
            LOG.error("application {} could not be closed cleanly", applicationId, e);
            recordFailure(e);
        }
        move(state() == State.PENDING_ERROR ? State.ERROR : State.NOT_RUNNING, "all workers have ended");
    }

    /** Waits until the application has ended, and returns whether it has. */
    boolean awaitEnd(Duration timeout) {
        try {
            return ended.await(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private boolean move(State next, String reason) {
        State old;
        synchronized (this) {
            old = state;
            if (!enter(next)) {
                return false;
            }
        }
        announce(next, old, reason);
        return true;
    }

    /** Makes the transition if it is valid. The caller holds the lock. */
    private boolean enter(State next) {
        if (!state.isValidTransition(next)) {
            return false;
        }
        changes.add(new Change(next, state));
        state = next;
        return true;
    }

    private void announce(State next, State old, String reason) {
        LOG.info("application {} state={} was={} reason={}", applicationId, next, old, reason);
        onChange.run();
        deliver();
    }

    /** Delivers transitions in order. The delivering thread also handles those that others queue meanwhile. */
    private void deliver() {
        while (true) {
            Change change;
            synchronized (this) {
                if (teller != null || changes.isEmpty()) {
                    return;
                }
                change = changes.remove();
                teller = Thread.currentThread();
            }
            tell(change);
            synchronized (this) {
                teller = null;
            }
            if (change.next.hasCompletedShutdown()) {
                ended.countDown();
            }
        }
    }

    /** Calls the listener. Its exceptions are logged and do not stop the application. */
    private void tell(Change change) {
        StateListener told;
        synchronized (this) {
            told = listener;
        }
        if (told == null) {
            return;
        }
        try {
            told.onChange(change.next, change.old);
        } catch (Throwable e) {
            LOG.error(
                    "the state listener {} of application {} failed at state={}",
                    told.getClass().getName(),
                    applicationId,
                    change.next,
                    e);
        }
    }

    /** Returns whether the calling thread is in the listener, where awaiting shutdown would deadlock. */
    synchronized boolean isTelling() {
        return teller == Thread.currentThread();
    }

    private record Change(State next, State old) {}
}
