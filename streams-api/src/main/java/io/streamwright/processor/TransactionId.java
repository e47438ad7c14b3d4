package io.streamwright.processor;

import static java.util.stream.Collectors.joining;

import com.google.common.collect.ImmutableSortedMap;
import java.util.Comparator;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * Identifies a task's transaction by the input offsets at which it began.
 *
 * <p>A transaction that is retried after an abort, a crash or a task migration begins at the same offsets and therefore
 * has the same id. An external system can use this to <em>replace</em> data: when a transaction begins at given
 * offsets, everything that the task sent earlier from those offsets onward was rolled back. The id has these limits:
 *
 * <ul>
 *   <li>It cannot deduplicate the side effects of single records. A retry may end at a different offset, so a record
 *       can reappear in a transaction with a different id. Use the application id and the record's topic, partition and
 *       offset instead, which never change.
 *   <li>A transaction that consumes no input, such as one with only punctuations, has the same id as the next one.
 *   <li>Exactly-once covers only topics and stores. External side effects happen at least once, even in aborted
 *       transactions whose retry behaves differently. The external system must deduplicate them.
 * </ul>
 *
 * @param taskId the task
 * @param startOffsets for each input partition, the first uncommitted offset when the transaction began; not empty
 */
public record TransactionId(TaskId taskId, Map<TopicPartition, Long> startOffsets) {

    private static final Comparator<TopicPartition> ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    /**
     * Creates a transaction id with a sorted copy of the start offsets.
     *
     * @throws IllegalArgumentException if there are no offsets, or one is negative
     */
    public TransactionId {
        startOffsets = ImmutableSortedMap.copyOf(startOffsets, ORDER);
        if (startOffsets.isEmpty()) {
            throw new IllegalArgumentException("a transaction of task " + taskId + " that began nowhere");
        }
        if (startOffsets.values().stream().anyMatch(offset -> offset < 0)) {
            throw new IllegalArgumentException("negative offset: " + startOffsets);
        }
    }

    /**
     * Returns a string that is stable across processes: the task id, {@code @}, and the start offsets sorted by topic
     * and partition, for example {@code 0_1@clicks-1:88,orders-1:1207}.
     */
    @Override
    public String toString() {
        return taskId + "@"
                + startOffsets.entrySet().stream()
                        .map(start -> start.getKey() + ":" + start.getValue())
                        .collect(joining(","));
    }
}
