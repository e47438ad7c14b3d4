package io.streamwright.task.input;

import io.streamwright.log.LogRecord;
import io.streamwright.processor.api.Record;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The node of the topology that reads a partition.
 *
 * <p>Confined to the task's thread.
 */
public interface InputSource {

    /**
     * Deserializes a record and extracts its timestamp.
     *
     * @param partitionTime the partition's highest timestamp, which an extractor may fall back to; -1 if unknown
     * @return the record, or null if it should be skipped
     */
    @Nullable
    Record<@Nullable Object, @Nullable Object> decode(TopicPartition partition, LogRecord record, long partitionTime);

    /** Returns the timestamp that {@link #decode} would give a record, or else a negative number. It calls no handler and reports no drop. */
    long previewTimestamp(TopicPartition partition, LogRecord record, long partitionTime);

    /** Passes a record through the graph, returning after all its results are processed. */
    void process(Record<@Nullable Object, @Nullable Object> record);

    /** Returns the source for a record that was skipped at an offset, and now comes out of turn. */
    default InputSource forReplay(long offset) {
        return this;
    }
}
