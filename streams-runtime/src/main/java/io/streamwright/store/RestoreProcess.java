package io.streamwright.store;

import io.streamwright.log.LogClient;
import io.streamwright.store.changelog.ChangelogFollower;
import io.streamwright.store.changelog.RestoreProgress;
import io.streamwright.store.changelog.RestoreTracker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * Restores the stores of an active task to the end of their changelogs. It must start after the task has fenced the
 * previous owner, so that nothing can be committed past that end.
 *
 * <p>Confined to the task's thread.
 */
public final class RestoreProcess implements AutoCloseable {
    private final TaskStores stores;
    private final RestoreTracker tracker;
    private final ChangelogFollower follower;
    private Future<?> prerequisite = CompletableFuture.completedFuture(null);

    private RestoreProcess(LogClient log, TaskStores stores, RestoreProgress progress) {
        this.stores = stores;
        this.tracker = new RestoreTracker(progress, stores.view());
        this.follower = new ChangelogFollower(
                log,
                stores.options().context().applicationId(),
                ChangelogFollower.Role.RESTORE,
                tracker,
                stores.options().clock());
    }

    /**
     * Opens a changelog reader for stores that have no open transaction. The first {@link #step} looks up the end
     * offsets.
     */
    public static RestoreProcess start(LogClient log, TaskStores stores, RestoreProgress progress) {
        RestoreProcess process = new RestoreProcess(log, stores, progress);
        try {
            TaskReplica.allOf(stores).forEach(process.follower::add);
        } catch (RuntimeException e) {
            process.close();
            throw e;
        }
        return process;
    }

    RestoreProcess after(Future<?> other) {
        prerequisite = other;
        return this;
    }

    /** Returns whether {@link #step} has nothing to do until the log responds. */
    public boolean isWaiting() {
        return follower.isCaughtUp() && !prerequisite.isDone();
    }

    /** Applies at most one poll of changelog records, and returns whether the process is complete. */
    public boolean step() {
        return step(Duration.ZERO) && prerequisite.isDone();
    }

    /** Applies at most one poll of changelog records, and returns whether all stores are fully restored. */
    public boolean step(Duration maxWait) {
        follower.step(maxWait);
        boolean complete = follower.isCaughtUp();
        if (complete) {
            stores.view().caughtUp();
        }
        return complete;
    }

    /**
     * Describes the stores whose restoration is blocked by an open transaction or a lagging broker replica; empty if
     * there are none.
     */
    public Optional<String> waitingFor() {
        return follower.waitingFor();
    }

    /** Closes the changelog reader. Partly restored stores keep their entries and changelog positions. */
    @Override
    public void close() {
        try (follower) {
            tracker.end();
        }
    }
}
