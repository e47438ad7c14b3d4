package io.streamwright.runtime.query;

import io.streamwright.TaskMetadata;
import io.streamwright.ThreadMetadata;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A snapshot of a local thread and its tasks.
 *
 * @param applicationId the prefix of the transactional ids
 */
record LocalWorker(
        String applicationId,
        String clientId,
        String threadName,
        String threadState,
        String consumerClientId,
        String restoreConsumerClientId,
        Set<TaskMetadata> activeTasks,
        Set<TaskMetadata> standbyTasks)
        implements ThreadMetadata {
    LocalWorker {
        activeTasks = Set.copyOf(activeTasks);
        standbyTasks = Set.copyOf(standbyTasks);
    }

    @Override
    public Set<String> producerClientIds() {
        return activeTasks.stream()
                .map(task -> applicationId + "-" + task.taskId())
                .collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public String adminClientId() {
        return clientId + "-admin";
    }
}
