package io.streamwright.processor.assignment;

import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** A source or changelog partition of a task (KIP-924). */
public interface TaskTopicPartition {

    /** Returns the partition. */
    TopicPartition topicPartition();

    /** Returns whether the partition is an input of the task. */
    boolean isSource();

    /** Returns whether a store is restored from the partition, which may also be a source. */
    boolean isChangelog();

    /** Returns the racks of the brokers that have a replica of the partition; empty if they are not known. */
    Optional<Set<String>> rackIds();
}
