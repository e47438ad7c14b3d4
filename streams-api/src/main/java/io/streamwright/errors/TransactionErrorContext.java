package io.streamwright.errors;

import io.streamwright.processor.TaskId;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * Describes a transaction error.
 *
 * @param taskId the failed task
 * @param category the error's category
 * @param api the API that raised the error
 * @param attempt the number of failures of this category since the task's last commit, from 1. The failures of one record
 *     also count across the commits of other records
 * @param offsets the first uncommitted offset of each input partition, to which a rewind returns
 * @param cause the error, including any wrappers
 */
public record TransactionErrorContext(
        TaskId taskId,
        ErrorCategory category,
        TransactionApi api,
        int attempt,
        Map<TopicPartition, Long> offsets,
        Throwable cause) {

    /**
     * Copies the offsets.
     *
     * @throws IllegalArgumentException if the attempt is less than 1 or an offset is negative
     */
    public TransactionErrorContext {
        if (attempt < 1) {
            throw new IllegalArgumentException("attempts count from 1, got " + attempt);
        }
        offsets = Map.copyOf(offsets);
        if (offsets.values().stream().anyMatch(offset -> offset < 0)) {
            throw new IllegalArgumentException("negative offset: " + offsets);
        }
    }
}
