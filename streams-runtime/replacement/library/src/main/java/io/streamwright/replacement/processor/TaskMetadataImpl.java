package io.streamwright.replacement.processor;

import io.streamwright.TaskMetadata;
import io.streamwright.processor.TaskId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** A task's metadata for tests to create. The engine does not use it. */
public record TaskMetadataImpl(
        TaskId taskId,
        Set<TopicPartition> topicPartitions,
        Map<TopicPartition, Long> committedOffsets,
        Map<TopicPartition, Long> endOffsets,
        Optional<Long> timeCurrentIdlingStarted)
        implements TaskMetadata {}
