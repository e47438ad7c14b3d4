package io.streamwright.task.time;

import io.streamwright.processor.TaskId;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * A snapshot of a task's event time and of what holds it back. Times are in epoch milliseconds, and -1 if unknown.
 *
 * @param watermarkMs the time up to which all upstream tasks have written the task's repartition topics
 * @param aheadMs the highest timestamp that stream time has neither followed nor reached, because it was ahead of the wall clock
 * @param pending the result that is due first among those that operators have announced
 * @param laggingWriter the upstream task that is furthest behind among those that have had unread input for a while
 * @param silentWriter an upstream task that has written nothing for a while, and holds the watermark back until it
 *     counts as idle
 * @param failure the group or topic whose offsets the task needs but cannot read, with the cause
 */
public record TimeStatus(
        long streamTimeMs,
        long watermarkMs,
        long aheadMs,
        Optional<Pending> pending,
        Optional<Writer> laggingWriter,
        Optional<Writer> silentWriter,
        Optional<String> failure) {

    public static final TimeStatus NONE =
            new TimeStatus(-1, -1, -1, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /**
     * An operator that emits a result when its stream time reaches {@code dueMs}.
     *
     * @param operator the operator's name with its call site
     */
    public record Pending(String operator, long dueMs) {}

    /**
     * A task that writes a repartition topic.
     *
     * @param timeMs the event time up to which it has written the topic
     * @param input its input partition with the most uncommitted offsets
     * @param lag the number of those offsets
     */
    public record Writer(TaskId task, String topic, long timeMs, TopicPartition input, long lag) {}
}
