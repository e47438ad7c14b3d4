package io.streamwright.task.input;

import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/**
 * The operations that a task needs from its worker's reader.
 *
 * <p>Owner: the worker.
 */
public interface TaskInput {

    /** Moves a partition's read position, discarding prefetched records. */
    void seek(TopicPartition partition, long offset);

    /** Returns how many offsets of a partition are not fetched yet; empty if that is not known. */
    OptionalLong lag(TopicPartition partition);
}
