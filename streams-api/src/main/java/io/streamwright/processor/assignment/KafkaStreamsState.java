package io.streamwright.processor.assignment;

import io.streamwright.processor.TaskId;
import io.streamwright.state.HostInfo;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;

/** An assignor's immutable view of one process, that is, one {@code StreamsApp} instance (KIP-924). */
public interface KafkaStreamsState {

    /** Returns the process id. */
    ProcessId processId();

    /** Returns the number of worker threads. Tasks are distributed in proportion to it. */
    int numProcessingThreads();

    /** Returns the client ids of the process's group members. There is only one, shared by all workers. */
    SortedSet<String> consumerClientIds();

    /** Returns the tasks that were active on this process before the rebalance. */
    SortedSet<TaskId> previousActiveTasks();

    /** Returns the tasks for which this process had a standby before the rebalance, or has state on disk. */
    SortedSet<TaskId> previousStandbyTasks();

    /**
     * Returns the task's lag on this process in records, summed over its changelogs. Without local state, this is the
     * full length of the changelogs.
     *
     * @throws UnsupportedOperationException if task lags were not computed
     * @throws IllegalStateException if the task is unknown or has no changelog
     */
    long lagFor(TaskId task);

    /**
     * Returns a member's previous tasks that have changelogs, in ascending order of lag.
     *
     * @param consumerClientId one of {@link #consumerClientIds()}; any other id yields an empty set
     * @throws UnsupportedOperationException if task lags were not computed
     */
    SortedSet<TaskId> prevTasksByLag(String consumerClientId);

    /**
     * Returns the result of {@link #lagFor} for each task that has changelogs.
     *
     * @throws UnsupportedOperationException if task lags were not computed
     */
    Map<TaskId, Long> statefulTasksToLagSums();

    /** Returns the endpoint configured as {@code application.server}, if any. */
    Optional<HostInfo> hostInfo();

    /** Returns the properties that start with {@code client.tag.}, with the prefix removed. */
    Map<String, String> clientTags();

    /** Returns the configured {@code client.rack}, if any. */
    Optional<String> rackId();
}
