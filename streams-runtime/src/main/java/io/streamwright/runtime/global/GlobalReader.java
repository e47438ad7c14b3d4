package io.streamwright.runtime.global;

import io.streamwright.log.LogClient;
import io.streamwright.loop.LastSteps;
import io.streamwright.runtime.reading.FollowerRetries;
import io.streamwright.store.changelog.ChangelogFollower;
import io.streamwright.store.changelog.RestoreTracker;
import io.streamwright.task.GlobalTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * Feeds global stores: restores them to the ends that their topics have at startup, and then follows the topics.
 *
 * <p>Owner: the global loop. Any thread may call {@link #wakeup}.
 */
public final class GlobalReader implements AutoCloseable {
    /** The partitions of the stores that the follower does not have yet. Only the loop's thread may read their positions. */
    private final Map<String, List<TopicPartition>> unopened = new LinkedHashMap<>();

    private final GlobalTask task;
    private final GlobalSupport support;
    private final RestoreTracker tracker;
    private final FollowerRetries retries;
    private final ChangelogFollower follower;
    private boolean ready;

    /**
     * Creates a reader, which sends no request before its first step.
     *
     * @param inputs all partitions of the topics, with the store that each feeds
     */
    public GlobalReader(Map<TopicPartition, String> inputs, GlobalTask task, LogClient log, GlobalSupport support) {
        inputs.forEach((partition, store) ->
                unopened.computeIfAbsent(store, any -> new ArrayList<>()).add(partition));
        List<String> topics = inputs.keySet().stream()
                .map(TopicPartition::topic)
                .distinct()
                .sorted()
                .toList();
        this.task = task;
        this.support = support;
        this.tracker = new RestoreTracker(support.progress(), task.view());
        this.retries = new FollowerRetries(() -> "global topics " + topics, support.errors(), support.supervisor());
        this.follower = new ChangelogFollower(
                log, support.applicationId(), ChangelogFollower.Role.GLOBAL, tracker, support.clock());
    }

    /** Does a bounded amount of work, and returns whether there was any. */
    public boolean step(long nowMs) {
        boolean worked = retries.attempt(this::follow, nowMs, support.pollMs());
        String phase = ready ? "FOLLOWING" : "RESTORING";
        support.status().accept(task.status(retries.isStopped() ? "FAILED" : phase));
        return worked;
    }

    private boolean follow() {
        unopened.entrySet().removeIf(store -> {
            follower.add(task.replica(store.getKey(), store.getValue()));
            return true;
        });
        boolean worked = follower.step(Duration.ofMillis(support.pollMs()));
        worked |= task.step();
        if (!ready && follower.isCaughtUp()) {
            tracker.end();
            task.caughtUp();
            ready = true;
        }
        return worked;
    }

    /** Returns whether the stores are restored, so that tasks may start. */
    public boolean isReady() {
        return ready;
    }

    /** Returns whether restoring waits for an open transaction. */
    public boolean isBlocked() {
        return follower.waitingFor().isPresent();
    }

    /** Continues after a failure that was not retried, not before the given time. */
    public void resume(long notBeforeMs) {
        retries.resume(notBeforeMs);
    }

    /** Drops the writes that a test made to the stores since the last step. */
    public void rollBack() {
        task.rewind();
    }

    /** Returns the end of the backoff after a failure; a time in the past if there is none. */
    public long waitsUntilMs() {
        return retries.waitsUntilMs();
    }

    /** Ends the wait of the current or next step. */
    public void wakeup() {
        retries.wakeup();
        follower.wakeup();
    }

    /** Closes the processors and the reader. The stores can still be read. */
    @Override
    public void close() {
        LastSteps.take(List.of(tracker::end, task::closeProcessors, follower::close));
    }
}
