package io.streamwright.runtime.query;

import io.streamwright.TaskMetadata;
import io.streamwright.ThreadMetadata;
import java.util.Set;

/**
 * A snapshot of a local thread and its tasks.
 */
record LocalWorker(
        String clientId,
        String threadName,
        String threadState,
        String consumerClientId,
        String restoreConsumerClientId,
        Set<String> producerClientIds,
        Set<TaskMetadata> activeTasks,
        Set<TaskMetadata> standbyTasks)
        implements ThreadMetadata {
    LocalWorker {
        producerClientIds = Set.copyOf(producerClientIds);
        activeTasks = Set.copyOf(activeTasks);
        standbyTasks = Set.copyOf(standbyTasks);
    }

    @Override
    public String adminClientId() {
        return clientId + "-admin";
    }
}
