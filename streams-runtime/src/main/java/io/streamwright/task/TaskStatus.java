package io.streamwright.task;

import io.streamwright.WaitingWindows;
import io.streamwright.task.graph.OperatorWait;
import io.streamwright.task.input.TableWait;
import io.streamwright.task.time.TimeStatus;
import io.streamwright.transaction.TransactionCounters;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * An immutable snapshot of a task at the end of its last turn, from which other threads make reports and metrics.
 * Record counts include aborted transactions. Points in time are milliseconds of a monotonic clock.
 *
 * @param state the name of the task's life cycle phase or transaction state
 * @param records the number of records processed
 * @param dropped the number of records that operators or exception handlers dropped
 * @param consumed the next offset to process in each input partition
 * @param waiting the suppressed updates that wait for event time, if any
 * @param settled whether all work is committed and no input is queued
 * @param progressVersion the sequence number of the last reading of upstream tasks' event-time progress that the task has
 *     seen; {@link Long#MAX_VALUE} if it needs none
 * @param time refreshed after each commit, and otherwise up to ten times a second
 * @param started whether the task has read its committed offsets and restored its stores at least once
 * @param callSentMs when the commit or abort in flight was sent; only meaningful in {@link Stage#ENDING}
 * @param backoffEndMs when the task may continue after an error; in the past if it does not wait
 * @param queued the number of records that are fetched but not processed
 * @param awaitedInputs the empty partitions that keep the queued records from being processed
 * @param tableWait the table for which the earliest queued record waits, if any
 * @param operatorWait the call or timer that an operator waits for, if any
 * @param lastRecordMs when a record was last processed; {@link Long#MIN_VALUE} before the first
 * @param slowRecordMs the average time for a record, if records have recently been slow throughout; otherwise 0
 */
public record TaskStatus(
        String state,
        long records,
        long dropped,
        TransactionCounters transactions,
        Map<TopicPartition, Long> consumed,
        Optional<WaitingWindows> waiting,
        boolean settled,
        long progressVersion,
        TimeStatus time,
        Stage stage,
        boolean started,
        long callSentMs,
        long backoffEndMs,
        int queued,
        List<TopicPartition> awaitedInputs,
        Optional<TableWait> tableWait,
        Optional<OperatorWait> operatorWait,
        long lastRecordMs,
        long slowRecordMs,
        Workload workload) {

    /** Stands for a task that has not published a status yet. */
    public static final TaskStatus NONE = withoutTransactions("OPENING", Stage.OPENING, 0, 0, Map.of(), false);

    public TaskStatus {
        consumed = Map.copyOf(consumed);
        awaitedInputs = List.copyOf(awaitedInputs);
    }

    /** Returns a status without transactions, input queues or event time, as the global stores have it. */
    static TaskStatus withoutTransactions(
            String state,
            Stage stage,
            long records,
            long dropped,
            Map<TopicPartition, Long> consumed,
            boolean settled) {
        return new TaskStatus(
                state,
                records,
                dropped,
                TransactionCounters.NONE,
                consumed,
                Optional.empty(),
                settled,
                Long.MAX_VALUE,
                TimeStatus.NONE,
                stage,
                stage != Stage.OPENING,
                0,
                Long.MIN_VALUE,
                0,
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Long.MIN_VALUE,
                0,
                Workload.NONE);
    }

    /** Returns {@link #consumed} once the task has started; before that its positions are unknown, and none is returned. */
    public Map<TopicPartition, Long> positions() {
        return started ? consumed : Map.of();
    }

    /** Combines the task's phase with the state of its transaction. */
    public enum Stage {
        /** The transactional id is being opened, and the committed offsets are read. */
        OPENING,
        /** The stores are compared with their changelogs, or read them. */
        RESTORING,
        /** Records may be processed. */
        READY,
        /** A commit or abort is in flight. */
        ENDING,
        /** The task finishes its work in order to close. */
        CLOSING,
        /** The task has reported a failure. */
        FAILED,
        CLOSED
    }
}
