package io.streamwright.task;

import io.streamwright.WaitingWindows;
import io.streamwright.metrics.TaskCounters;
import io.streamwright.task.fault.FaultCounts;
import io.streamwright.transaction.TransactionCounters;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * A task as it stood after a step; for other threads. Immutable.
 *
 * @param state what it is doing
 * @param records how many records it has processed, aborted ones included
 * @param dropped how many records operators left aside, as they were late or lacked something, aborted ones included
 * @param faults which records failed and what became of them, aborted ones included
 * @param transactions what became of its transactions
 * @param consumed by input partition, the offset before which everything is processed
 * @param waiting what waits for event time; empty if nothing does
 * @param settled whether everything done is committed and nothing fetched waits
 * @param sampleVersion the version of the upstream progress that it knows; {@link Long#MAX_VALUE} if it needs none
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
        long sampleVersion) {
    public TaskStatus {
        consumed = Map.copyOf(consumed);
    }

    /** Returns what the task has counted. */
    public TaskCounters counters() {
        return new TaskCounters(
                records,
                dropped + faults.allDropped(),
                transactions.commits(),
                transactions.aborts(),
                transactions.errors());
    }
}
