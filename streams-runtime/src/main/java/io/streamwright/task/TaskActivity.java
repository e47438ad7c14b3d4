package io.streamwright.task;

import io.streamwright.task.graph.OperatorWait;
import io.streamwright.task.input.TableWait;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * What a task was doing at the end of its last turn. Times are milliseconds of a monotonic clock.
 *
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
public record TaskActivity(
        Stage stage,
        boolean started,
        long callSentMs,
        long backoffEndMs,
        int queued,
        List<TopicPartition> awaitedInputs,
        Optional<TableWait> tableWait,
        Optional<OperatorWait> operatorWait,
        long lastRecordMs,
        long slowRecordMs) {

    /** The activity of the global stores, which have neither transactions nor input queues. */
    static final TaskActivity NONE = new TaskActivity(
            Stage.READY, true, 0, Long.MIN_VALUE, 0, List.of(), Optional.empty(), Optional.empty(), Long.MIN_VALUE, 0);

    public TaskActivity {
        awaitedInputs = List.copyOf(awaitedInputs);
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
