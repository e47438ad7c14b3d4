package io.streamwright.task.time;

import io.streamwright.processor.TaskId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * The committed progress of the tasks that write repartition topics.
 *
 * @param timeMs when it was read, by a monotonic clock; greater than that of the previous sample
 * @param wallClockMs when it was read, since the epoch
 * @param version increases when progress or end offsets change
 * @param endOffsets read after the progress, so they lie beyond every record that the progress covers
 * @param writers by repartition topic
 * @param throttled the tasks that are too far ahead to take input
 */
record UpstreamSample(
        long timeMs,
        long wallClockMs,
        long version,
        Map<TopicPartition, Long> endOffsets,
        Map<String, List<WriterState>> writers,
        Set<TaskId> throttled) {
    /** A sample time before all others. */
    static final long NEVER = Long.MIN_VALUE;

    static final UpstreamSample NONE = new UpstreamSample(NEVER, NEVER, 0, Map.of(), Map.of(), Set.of());

    long endOffset(TopicPartition partition) {
        return endOffsets.getOrDefault(partition, Long.MAX_VALUE);
    }

    /**
     * One task's progress on one topic.
     *
     * @param limitMs the time to which it holds readers back
     * @param watermarkMs the time to which it may advance readers; -1 if it commits no progress
     * @param maxTimestamp the highest timestamp written
     * @param caughtUpAtMs the sample time up to which it has processed all source records that could reach it
     * @param idleAtMs the latest sample time after which it wrote nothing and was caught up for the idle time
     * @param inputTimeMs the highest timestamp read
     * @param hasRecentInput whether it has read input after {@code idleAtMs}
     */
    record WriterState(
            TaskId task,
            long limitMs,
            long watermarkMs,
            long maxTimestamp,
            long caughtUpAtMs,
            long idleAtMs,
            long inputTimeMs,
            boolean hasRecentInput) {}
}
