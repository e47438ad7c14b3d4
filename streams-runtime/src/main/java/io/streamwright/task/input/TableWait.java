package io.streamwright.task.input;

import org.apache.kafka.common.TopicPartition;

/**
 * An input partition of a stream whose next record waits for an input partition of the table that it is joined with.
 *
 * @param isLoading whether the table is being loaded first, as opposed to awaited up to the record's timestamp
 */
public record TableWait(TopicPartition stream, TopicPartition table, boolean isLoading) {}
