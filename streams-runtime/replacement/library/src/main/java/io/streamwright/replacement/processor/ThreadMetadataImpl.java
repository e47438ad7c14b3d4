package io.streamwright.replacement.processor;

import io.streamwright.TaskMetadata;
import io.streamwright.ThreadMetadata;
import java.util.Collections;
import java.util.Set;

/** A thread's metadata for tests to create, such as those of a health check. The engine does not use it. */
public record ThreadMetadataImpl(
        String threadName,
        String threadState,
        String consumerClientId,
        String restoreConsumerClientId,
        String producerClientId,
        String adminClientId,
        Set<TaskMetadata> activeTasks,
        Set<TaskMetadata> standbyTasks)
        implements ThreadMetadata {

    @Override
    public Set<String> producerClientIds() {
        return Collections.singleton(producerClientId);
    }
}
