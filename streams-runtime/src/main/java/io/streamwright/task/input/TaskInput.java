package io.streamwright.task.input;

import io.streamwright.log.client.PartitionLookups;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/**
 * The operations that a task needs from its stream thread's consumer.
 *
 * <p>Confined to that thread.
 */
public interface TaskInput {

    /** Moves a partition's read position, discarding prefetched records. */
    void seek(TopicPartition partition, long offset);

    /** Returns how many offsets of a partition are not fetched yet; empty if that is not known. */
    OptionalLong lag(TopicPartition partition);

    /** Returns the offset lookups that the tasks of the thread share. */
    PartitionLookups lookups();
}
