package io.streamwright.task.input;

import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * An offset of an input at which a task has found no record. Transactions leave such gaps, and so does compaction.
 *
 * @param ageMs how long a record at the task's position can have been waiting
 * @param recordAgeMs the age of the records that the task has just fetched, by their timestamps; 0 without such records
 * @param hasMarkers whether the task has seen the partition end with the marker of a transaction
 * @param load present if the task was loading a store from the records that it has processed before
 */
public record OffsetGap(
        TopicPartition partition, long offset, long ageMs, long recordAgeMs, boolean hasMarkers, Optional<Load> load) {
    /** A store that is loaded from the records below a committed offset. */
    public record Load(String store, long endOffset) {}
}
