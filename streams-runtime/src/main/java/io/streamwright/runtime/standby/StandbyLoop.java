package io.streamwright.runtime.standby;

import com.google.common.collect.Sets;
import io.streamwright.errors.LockException;
import io.streamwright.log.client.EngineLog;
import io.streamwright.loop.LastSteps;
import io.streamwright.loop.Mailbox;
import io.streamwright.processor.StandbyUpdateListener.SuspendReason;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.reading.FollowerRetries;
import io.streamwright.runtime.reading.RunLoop;
import io.streamwright.store.changelog.ChangelogFollower;
import io.streamwright.store.changelog.FollowerRole;
import io.streamwright.task.StandbyTask;
import io.streamwright.transaction.RestartRequests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the stores of this instance's standby tasks close to the end of their changelogs.
 *
 * <p>Owner: its thread. Other threads post to its mailbox.
 */
final class StandbyLoop {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyLoop.class);

    /** The interval between attempts to open a task whose state directory is still in use. */
    private static final long OPEN_RETRY_MS = 100;

    /** The capacity of the standby thread's message queue. Each rebalance posts only a few messages. */
    private static final int MAILBOX_CAPACITY = 10_000;

    private final String name;
    private final StandbySupport support;
    private final StandbySupport.Settings settings;
    private final RunLoop loop;
    private final StandbyProgress progress;
    private final FollowerRetries retries;
    private final ChangelogFollower follower;
    private final Mailbox<Runnable> mailbox = new Mailbox<>(MAILBOX_CAPACITY, this::wakeup);
    private final Set<TaskId> assigned = new HashSet<>();
    private final Map<TaskId, StandbyTask> tasks = new LinkedHashMap<>();
    private long openNotBeforeMs = Long.MIN_VALUE;
    // Volatile: set by the thread that closes the application.
    private volatile boolean closeRequested;

    StandbyLoop(String name, EngineLog log, StandbySupport support) {
        this.name = name;
        this.support = support;
        this.settings = support.settings();
        this.loop = new RunLoop(name, support.supervisor());
        this.progress = new StandbyProgress(support);
        this.follower = new ChangelogFollower(
                log, support.lookups(), settings.applicationId(), FollowerRole.STANDBY, progress, settings.clock());
        this.retries = new FollowerRetries(
                () -> "changelogs of standby tasks " + assigned,
                follower::isPositioned,
                follower::isCaughtUp,
                settings.errors(),
                support.supervisor());
    }

    /** Replaces the assigned tasks. Thread-safe. */
    void follow(Set<TaskId> all) {
        Set<TaskId> next = Set.copyOf(all);
        mailbox.post(() -> assign(next));
    }

    /** Closes a task that becomes active on this instance. Thread-safe. */
    void promote(TaskId task) {
        mailbox.post(() -> {
            assigned.remove(task);
            revoke(task, SuspendReason.PROMOTED);
        });
    }

    /** Makes the loop end. Thread-safe. */
    void requestClose() {
        closeRequested = true;
        wakeup();
    }

    private void wakeup() {
        retries.wakeup();
        follower.wakeup();
    }

    /** Returns whether the calling thread is the loop's. Thread-safe. */
    boolean isCurrent() {
        return loop.isCurrent();
    }

    /** Runs until it is asked to close. */
    void run() {
        loop.runWatched(
                support.watcher().apply(name), settings.pollMs(), () -> closeRequested, this::step, this::closeAll);
    }

    private void step() {
        mailbox.drain(Runnable::run);
        retries.attempt(this::followOrReopen, nowMs(), settings.pollMs());
    }

    /** Opening a task again empties its custom stores, which is what a store that asks for a restart needs. */
    private boolean followOrReopen() {
        try {
            return openAndFollow();
        } catch (RuntimeException e) {
            RuntimeException request = RestartRequests.in(e).orElseThrow(() -> e);
            LOG.warn("standby tasks {} are opened again, as user code has asked: {}", assigned, request.toString());
            List.copyOf(tasks.keySet()).forEach(task -> revoke(task, SuspendReason.MIGRATED));
            openNotBeforeMs = nowMs() + OPEN_RETRY_MS;
            return true;
        }
    }

    private boolean openAndFollow() {
        List<TaskId> unopened = List.copyOf(Sets.difference(assigned, tasks.keySet()));
        if (nowMs() >= openNotBeforeMs) {
            unopened.forEach(this::open);
        }
        long waitMs = unopened.isEmpty() ? settings.pollMs() : Math.min(settings.pollMs(), OPEN_RETRY_MS);
        return follower.step(Duration.ofMillis(waitMs));
    }

    private void open(TaskId id) {
        if (!support.directories().tryBorrow(id)) {
            openNotBeforeMs = nowMs() + OPEN_RETRY_MS;
            return;
        }
        try {
            StandbyTask task = support.opener().apply(id);
            tasks.put(id, task);
            progress.opened(task);
            task.replicas().forEach(follower::add);
        } catch (LockException inUse) {
            LOG.debug("another instance still uses the state of task {}: {}", id, inUse.toString());
            openNotBeforeMs = nowMs() + OPEN_RETRY_MS;
        } finally {
            if (!tasks.containsKey(id)) {
                support.directories().giveBack(id);
            }
        }
    }

    private void assign(Set<TaskId> all) {
        assigned.clear();
        all.stream().filter(support.localState()::isLogged).forEach(assigned::add);
        List.copyOf(Sets.difference(tasks.keySet(), assigned)).forEach(task -> revoke(task, SuspendReason.MIGRATED));
        openNotBeforeMs = Long.MIN_VALUE;
    }

    private void revoke(TaskId id, SuspendReason reason) {
        try {
            close(id, reason);
        } catch (RuntimeException e) {
            retries.failed(e, nowMs());
        }
    }

    private void close(TaskId id, SuspendReason reason) {
        StandbyTask task = tasks.remove(id);
        if (task != null) {
            LastSteps.take(List.of(
                    () -> task.replicas().forEach(follower::remove),
                    () -> progress.suspended(task, reason),
                    task::close,
                    () -> support.localState().ended(id),
                    () -> support.directories().giveBack(id)));
        }
    }

    private void closeAll() {
        List<Runnable> steps = new ArrayList<>();
        tasks.keySet().forEach(task -> steps.add(() -> close(task, SuspendReason.MIGRATED)));
        steps.add(follower::close);
        LastSteps.take(steps);
    }

    private long nowMs() {
        return settings.clock().monotonicMs();
    }
}
