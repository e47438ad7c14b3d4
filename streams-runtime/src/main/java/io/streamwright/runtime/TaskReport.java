package io.streamwright.runtime;

import io.streamwright.processor.TaskId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/**
 * A snapshot of one task's progress. Times are in epoch milliseconds.
 *
 * @param id {@code -1_-1} for the global stores
 * @param thread the name of the thread that runs the task; empty if none does yet
 * @param state the task's phase or transaction state, for display
 * @param records the records processed since the task was opened, including aborted ones
 * @param inputs the input partitions, by topic name
 * @param streamTimeMs empty before the first record
 * @param watermarkMs the event time up to which all upstream tasks have written the task's repartition topics; empty if
 *     the task follows no watermark or has none yet
 * @param restores the changelog partitions that are being restored
 */
public record TaskReport(
        TaskId id,
        Role role,
        String thread,
        String state,
        long records,
        List<Input> inputs,
        OptionalLong streamTimeMs,
        OptionalLong watermarkMs,
        Optional<Commit> lastCommit,
        List<Restore> restores,
        Wait waitingFor) {

    public TaskReport {
        inputs = List.copyOf(inputs);
        restores = List.copyOf(restores);
    }

    /** Returns the sum of the inputs' lags; empty if none is known. */
    public OptionalLong lag() {
        return inputs.stream().flatMapToLong(input -> input.lag().stream()).reduce(Long::sum);
    }

    /** How a task uses its stores. */
    public enum Role {
        /** Processes input. */
        ACTIVE,
        /** Keeps a replica of another instance's stores. Its inputs are their changelogs. */
        STANDBY,
        /** Updates the global stores. */
        GLOBAL
    }

    /**
     * The task's position in one input partition.
     *
     * @param position the next offset to process; empty until the task has started
     * @param lag the offsets from the position to the last stable offset, including transaction markers; empty if
     *     either is unknown
     */
    public record Input(TopicPartition partition, OptionalLong position, OptionalLong lag) {}

    /**
     * A successful commit.
     *
     * @param timeMs when it completed
     * @param latency the time from its start to the handling of the response
     */
    public record Commit(long timeMs, Duration latency) {}

    /**
     * The progress of restoring a store from one changelog partition.
     *
     * @param position the next offset to restore
     * @param endOffset the exclusive offset at which the restore ends
     * @param remaining an estimate from the rate so far; empty until there is one
     */
    public record Restore(
            String store,
            TopicPartition changelog,
            long startOffset,
            long position,
            long endOffset,
            Optional<Duration> remaining) {

        /** Returns the restored share of the offsets, from 0 to 1. */
        public double fraction() {
            return position >= endOffset ? 1 : Math.max(0, position - startOffset) / (double) (endOffset - startOffset);
        }
    }
}
