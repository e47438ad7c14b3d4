package io.streamwright.task.time;

import static io.streamwright.task.time.Watermark.UNKNOWN;

import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * How far in event time a repartition topic or a source partition is written.
 *
 * @param timeMs the time that its slowest writer has reached
 * @param reachedMs the same, but at most what a writer is known to have written or emitted up to
 * @param limitMs the time up to which it may be assumed to follow a task's other inputs, as long as it is silent
 * @param newestMs the highest timestamp written
 * @param leaderMs the time that its fastest writer has reached
 * @param earlierLeaderMs the same one idle time ago; silent writers and inputs follow this
 * @param delayMs how far operators upstream emit their held results behind their own time
 * @param idleAt if all its sources are idle and nothing is in flight, the sum of the end offsets up to here. A task
 *     commits this number to show that it has emitted all that is due.
 */
record InputProgress(
        long timeMs,
        long reachedMs,
        long limitMs,
        long newestMs,
        long leaderMs,
        long earlierLeaderMs,
        long delayMs,
        OptionalLong idleAt) {
    static final InputProgress NONE =
            new InputProgress(UNKNOWN, UNKNOWN, UNKNOWN, UNKNOWN, UNKNOWN, UNKNOWN, 0, OptionalLong.empty());

    /** The one rule for silence: returns the time of a writer or input that may follow a leader up to a limit. */
    static long following(long timeMs, long limitMs, long leaderMs) {
        return Math.max(timeMs, Math.min(limitMs, leaderMs));
    }

    /**
     * Returns the progress of a source partition, whose own time only its task knows. It is idle if it has had no record
     * since {@code earlier}.
     */
    static InputProgress ofSource(TopicPartition partition, Reading now, Reading earlier) {
        boolean idle = now.isSilent(partition, earlier);
        return new InputProgress(
                UNKNOWN,
                UNKNOWN,
                idle ? Long.MAX_VALUE : UNKNOWN,
                UNKNOWN,
                now.plausible(now.partitionTimeMs(Set.of(partition))),
                earlier.plausible(earlier.partitionTimeMs(Set.of(partition))),
                0,
                idle ? OptionalLong.of(now.endOffset(partition)) : OptionalLong.empty());
    }

    /** Returns the name under which a task commits the {@link #idleAt} of an input. */
    static String idleKey(String topic) {
        return "applied/" + topic;
    }
}
