package io.streamwright.task;

import io.streamwright.WaitingWindows;
import io.streamwright.metrics.TaskCounters;
import io.streamwright.metrics.TaskReading;
import io.streamwright.task.fault.FaultCounts;
import io.streamwright.task.time.TimeStatus;
import io.streamwright.transaction.OpeningState;
import io.streamwright.transaction.TransactionCounters;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * An immutable snapshot of a task's state and counters, for other threads. Record counts include aborted transactions.
 *
 * @param state the name of the task's life cycle phase or transaction state
 * @param records the number of records processed
 * @param dropped the number of late or incomplete records that operators dropped
 * @param consumed the next offset to process in each input partition
 * @param waiting the suppressed updates that wait for event time, if any
 * @param settled whether all work is committed and no input is queued
 * @param progressVersion the sequence number of the last reading of upstream tasks' event-time progress that the task has
 *     seen; {@link Long#MAX_VALUE} if it needs none
 * @param time refreshed after each commit, and otherwise about ten times a second
 */
public record TaskStatus(
        String state,
        long records,
        long dropped,
        FaultCounts faults,
        TransactionCounters transactions,
        Map<TopicPartition, Long> consumed,
        Optional<WaitingWindows> waiting,
        boolean settled,
        long progressVersion,
        TimeStatus time,
        TaskActivity activity) {
    public TaskStatus {
        consumed = Map.copyOf(consumed);
    }

    /** Returns {@link #consumed} once the task has started; before that its positions are unknown, and none is returned. */
    public Map<TopicPartition, Long> positions() {
        return activity.started() ? consumed : Map.of();
    }

    /** Returns the values for the task's metrics. */
    public TaskReading reading(int openIterators) {
        return new TaskReading(
                counters(),
                transactions.commitMs(),
                time.streamTimeMs(),
                time.watermarkMs(),
                waiting,
                openIterators,
                state.equals(OpeningState.RESTORING.name()));
    }

    /** Returns the task's totals. Dropped records include those skipped by exception handlers. */
    public TaskCounters counters() {
        return new TaskCounters(
                records,
                dropped + faults.allDropped(),
                transactions.commits(),
                transactions.aborts(),
                transactions.errors());
    }
}
