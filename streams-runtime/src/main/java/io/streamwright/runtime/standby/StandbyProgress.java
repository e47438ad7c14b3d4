package io.streamwright.runtime.standby;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.streamwright.processor.StandbyUpdateListener.SuspendReason;
import io.streamwright.processor.TaskId;
import io.streamwright.store.changelog.ChangelogCursor;
import io.streamwright.store.changelog.ChangelogFollower;
import io.streamwright.store.view.Catchup;
import io.streamwright.task.StandbyTask;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes the positions of standby tasks to queries, the assignor and the user's listener. Owner: the standby loop. */
final class StandbyProgress implements ChangelogFollower.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyProgress.class);

    private final StandbySupport support;
    private final Map<TopicPartition, StandbyTask> byChangelog = new HashMap<>();
    private final SetMultimap<TaskId, ChangelogCursor> started = LinkedHashMultimap.create();
    /** The positions that the assignor knew when it gave the tasks to this instance. */
    private final Map<TaskId, Long> assignedAt = new HashMap<>();
    /** The tasks whose lag exceeds {@code acceptable.recovery.lag}, or did as the assignor saw it. */
    private final Set<TaskId> behind = new HashSet<>();

    StandbyProgress(StandbySupport support) {
        this.support = support;
    }

    void opened(StandbyTask task) {
        task.replicas().forEach(store -> store.partitions().forEach(changelog -> byChangelog.put(changelog, task)));
        support.localState().reached(task.id(), task.positions());
        assignedAt.put(task.id(), task.positions());
        support.localTasks().opened(task.view());
    }

    @Override
    public void positioned(ChangelogCursor cursor) {
        StandbyTask task = taskOf(cursor);
        boolean isNew = started.put(task.id(), cursor);
        // A store passes over deleted records without ever lagging, while the assignor may have counted them.
        if (lagOf(task) + task.positions() - assignedAt.getOrDefault(task.id(), 0L)
                > support.settings().acceptableLag()) {
            behind.add(task.id());
        }
        publish(task, cursor);
        if (isNew) {
            support.reports().started(cursor.partition(), cursor.store(), cursor.position());
        }
    }

    @Override
    public void applied(ChangelogCursor cursor, int records) {
        StandbyTask task = taskOf(cursor);
        publish(task, cursor);
        support.reports().loaded(cursor, task.id(), records);
    }

    void suspended(StandbyTask task, SuspendReason reason) {
        byChangelog.values().removeIf(task::equals);
        behind.remove(task.id());
        assignedAt.remove(task.id());
        for (ChangelogCursor cursor : started.removeAll(task.id())) {
            support.reports().suspended(cursor, reason);
        }
    }

    private void publish(StandbyTask task, ChangelogCursor moved) {
        task.view().restoring(moved.store(), catchup(moved));
        support.localState().reached(task.id(), task.positions());
        long lag = lagOf(task);
        if (lag > support.settings().acceptableLag()) {
            behind.add(task.id());
        } else if (behind.remove(task.id())) {
            LOG.info("standby task={} has caught up and may become active, lag={}", task.id(), lag);
            support.onCaughtUp().run();
        }
    }

    private long lagOf(StandbyTask task) {
        return started.get(task.id()).stream()
                .mapToLong(cursor -> catchup(cursor).missing())
                .sum();
    }

    private StandbyTask taskOf(ChangelogCursor cursor) {
        return Objects.requireNonNull(byChangelog.get(cursor.partition()));
    }

    private static Catchup catchup(ChangelogCursor cursor) {
        return new Catchup(cursor.position(), cursor.endOffset());
    }
}
