package io.streamwright.runtime.standby;

import io.streamwright.log.client.PartitionLookups;
import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.disk.TaskDirectories;
import io.streamwright.runtime.query.LocalTasks;
import io.streamwright.runtime.reading.PollWatch;
import io.streamwright.runtime.reading.Supervisor;
import io.streamwright.task.StandbyTask;
import io.streamwright.transaction.ErrorRules;
import java.util.function.Function;

/**
 * The settings and application services used by the standby loop.
 *
 * @param onCaughtUp called when a task's lag falls to {@code acceptable.recovery.lag} or below
 * @param watcher starts to watch the calling thread, given its name
 */
public record StandbySupport(
        Settings settings,
        Function<TaskId, StandbyTask> opener,
        TaskDirectories directories,
        LocalState localState,
        StandbyReports reports,
        LocalTasks localTasks,
        Runnable onCaughtUp,
        Supervisor supervisor,
        PartitionLookups lookups,
        Function<String, PollWatch> watcher) {

    /**
     * The settings of the standby loop.
     *
     * @param applicationId the group whose committed offsets limit reading from source topics
     * @param pollMs how long the idle loop waits for input
     * @param acceptableLag the maximum lag, in records, at which a standby counts as caught up
     */
    public record Settings(String applicationId, long pollMs, long acceptableLag, ErrorRules errors, Clock clock) {}
}
