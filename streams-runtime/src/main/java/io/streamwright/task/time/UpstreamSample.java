package io.streamwright.task.time;

import com.google.common.math.LongMath;
import io.streamwright.processor.TaskId;
import io.streamwright.task.input.SavedTimes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;

/**
 * One reading of the event-time progress that the tasks writing repartition topics have committed.
 *
 * @param timeMs when it was read, by a monotonic clock; greater than that of the previous reading
 * @param wallClockMs when it was read, since the epoch
 * @param version increases when progress, committed offsets or end offsets change
 * @param endOffsets the end offsets of the tasks' input partitions, read after the progress so that they lie beyond
 *     every record that it covers
 * @param writers by repartition topic, the progress of the tasks that write it, and of each {@link MergedSource}
 * @param readers by repartition topic, what the tasks that read it have committed
 * @param throttled the tasks that must pause because they are too far ahead of other writers or of their readers
 */
record UpstreamSample(
        long timeMs,
        long wallClockMs,
        long version,
        Map<TopicPartition, Long> endOffsets,
        Map<String, TopicWriters> writers,
        Map<String, ReaderState> readers,
        Set<TaskId> throttled) {
    /**
     * The placeholder for the time of something that has not happened, such as a task becoming idle. It is less than
     * every clock reading.
     */
    static final long NEVER = Long.MIN_VALUE;

    static final UpstreamSample NONE = new UpstreamSample(NEVER, NEVER, 0, Map.of(), Map.of(), Map.of(), Set.of());

    long endOffset(TopicPartition partition) {
        return endOffsets.getOrDefault(partition, Long.MAX_VALUE);
    }

    ReaderState readersOf(String topic) {
        return readers.getOrDefault(topic, ReaderState.NONE);
    }

    TopicWriters writersOf(String topic) {
        return writers.getOrDefault(topic, TopicWriters.NONE);
    }

    /**
     * Returns the highest plausible one of the writers' times; -1 if there is none. Other writers and partitions follow
     * only that, so that one absurd timestamp affects only the partition that gets the record.
     */
    static long highestPlausible(List<WriterState> writers, ToLongFunction<WriterState> time, long wallClockMs) {
        return writers.stream()
                .mapToLong(time)
                .filter(timeMs -> FutureTimestamps.isPlausible(timeMs, wallClockMs))
                .max()
                .orElse(SavedTimes.NONE);
    }

    /**
     * How far in event time one upstream task has written one repartition topic.
     *
     * @param limitMs the event time that downstream tasks must not pass unless this task is idle: {@code watermarkMs},
     *     or {@code inputTimeMs} if it commits no progress
     * @param watermarkMs the event time up to which its output is complete; -1 if it commits no progress
     * @param maxTimestamp the highest timestamp written
     * @param heldBackMs the longest delay of the results that operators in it or upstream of it hold back
     * @param caughtUpAtMs the monotonic time up to which it has processed all source records that could reach it
     * @param idleAtMs the latest monotonic time after which it wrote nothing and was caught up for the configured idle
     *     time
     * @param inputTimeMs the highest timestamp read
     * @param hasRecentInput whether it has read input after {@code idleAtMs}
     * @param quietSinceMs the monotonic time since which it has written nothing
     * @param laggingInput its input partition with the most uncommitted offsets
     * @param lag the number of those offsets
     */
    record WriterState(
            TaskId task,
            long limitMs,
            long watermarkMs,
            long maxTimestamp,
            long heldBackMs,
            long caughtUpAtMs,
            long idleAtMs,
            long inputTimeMs,
            boolean hasRecentInput,
            long quietSinceMs,
            TopicPartition laggingInput,
            long lag) {

        /** Returns the value of {@link #idleAtMs()} for a writer; {@link #NEVER} if it is not idle. */
        static long idleAtMs(long caughtUpAtMs, long quietSinceMs, long idleMs) {
            return caughtUpAtMs >= LongMath.saturatedAdd(quietSinceMs, idleMs) ? caughtUpAtMs - idleMs : NEVER;
        }

        TimeStatus.Writer of(String topic) {
            return new TimeStatus.Writer(task, topic, limitMs, laggingInput, lag);
        }
    }
}
