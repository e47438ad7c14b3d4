package io.streamwright.processor.assignment;

import io.streamwright.processor.TaskId;
import java.util.Set;

/** An assignor's immutable view of one task (KIP-924). */
public interface TaskInfo {

    /** Returns the task id. */
    TaskId id();

    /** Returns whether the task has stores, with or without changelogs. */
    boolean isStateful();

    /** Returns the names of the task's state stores. */
    Set<String> stateStoreNames();

    /** Returns the task's source and changelog partitions. */
    Set<TaskTopicPartition> topicPartitions();
}
