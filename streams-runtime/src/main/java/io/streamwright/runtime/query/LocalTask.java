package io.streamwright.runtime.query;

import io.streamwright.TaskMetadata;
import io.streamwright.processor.TaskId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** A snapshot of a local task's input partitions and offsets. */
record LocalTask(
        TaskId taskId,
        Set<TopicPartition> topicPartitions,
        Map<TopicPartition, Long> committedOffsets,
        Map<TopicPartition, Long> endOffsets)
        implements TaskMetadata {
    LocalTask {
        topicPartitions = Set.copyOf(topicPartitions);
        committedOffsets = Map.copyOf(committedOffsets);
        endOffsets = Map.copyOf(endOffsets);
    }

    /** Always returns empty, because worker threads do not report when a task started idling. */
    @Override
    public Optional<Long> timeCurrentIdlingStarted() {
        return Optional.empty();
    }
}
