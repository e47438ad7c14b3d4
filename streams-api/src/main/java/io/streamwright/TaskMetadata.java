package io.streamwright;

import io.streamwright.processor.TaskId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** A snapshot of a task's status, except that its committed offsets keep advancing. */
public interface TaskMetadata {

    /** Returns the task's id. */
    TaskId taskId();

    /** Returns the partitions that it reads. */
    Set<TopicPartition> topicPartitions();

    /** Returns the committed offset of each input partition; -1 if it has none. */
    Map<TopicPartition, Long> committedOffsets();

    /** Returns the end offset of the committed records in each input partition. */
    Map<TopicPartition, Long> endOffsets();

    /**
     * Returns when the task began to wait for an empty input partition, in ms since the epoch; empty if it is not
     * known.
     */
    Optional<Long> timeCurrentIdlingStarted();

    @Override
    boolean equals(@Nullable Object o);

    @Override
    int hashCode();
}
