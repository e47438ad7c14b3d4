package io.streamwright.task.time;

import static io.streamwright.task.time.Watermark.UNKNOWN;

import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * How far in event time a repartition topic or a source partition is written.
 *
 * @param timeMs the time that its slowest writer has reached
 * @param floorMs the same, but at most what a writer is known to have written or emitted up to
 * @param limitMs the time up to which it follows a task's other inputs, as long as it is silent
 * @param heldLimitMs the time beyond which a result that is held upstream may be late; {@link #NOTHING_HELD} if there is none.
 *     See {@link Watermark}
 * @param newestMs the highest timestamp written
 * @param leaderMs the time that its fastest writer has reached
 * @param earlierLeaderMs the same one idle time ago; silent writers and inputs follow this
 * @param delayMs how far operators upstream emit their held results behind their own time
 * @param idleAt if it is idle, the sum of the {@link Reading#arrivals} up to here; otherwise {@link #LIVE}. A task commits this number
 *     to show that it has emitted all that is due.
 */
record InputProgress(
        long timeMs,
        long floorMs,
        long limitMs,
        long heldLimitMs,
        long newestMs,
        long leaderMs,
        long earlierLeaderMs,
        long delayMs,
        long idleAt) {
    static final long LIVE = -1;
    static final long NOTHING_HELD = Long.MAX_VALUE;
    static final InputProgress NONE =
            new InputProgress(UNKNOWN, UNKNOWN, UNKNOWN, UNKNOWN, UNKNOWN, UNKNOWN, UNKNOWN, 0, LIVE);

    /** Returns the progress of a source partition, whose own time only its task knows. */
    static InputProgress ofSource(TopicPartition partition, Reading now, Reading earlier) {
        long leaderMs = now.plausible(now.position(partition).time().partitionTime());
        long earlierMs = earlier.plausible(earlier.position(partition).time().partitionTime());
        long idleAt = now.isSilent(partition, earlier) ? now.arrivals(partition) : LIVE;
        long limitMs = idleAt == LIVE ? UNKNOWN : Long.MAX_VALUE;
        return new InputProgress(UNKNOWN, UNKNOWN, limitMs, NOTHING_HELD, UNKNOWN, leaderMs, earlierMs, 0, idleAt);
    }

    /**
     * Returns the progress of one partition of a source, given this progress of the application's own writers. Those only hold its time back:
     * other producers may write it too, and its extractor may give other timestamps. While they are silent, they follow the partition's records.
     */
    InputProgress inSource(TopicPartition partition, Reading now, Reading earlier) {
        InputProgress source = ofSource(partition, now, earlier);
        boolean isIdle = idleAt != LIVE
                && source.idleAt != LIVE
                && source.leaderMs == source.earlierLeaderMs
                && now.hasReached(Set.of(partition), now, Reading.Position::offset);
        return new InputProgress(
                Watermark.following(timeMs, limitMs, earlier.partitionTimeMs(partition) - delayMs),
                UNKNOWN,
                Math.min(source.limitMs, Math.max(timeMs, limitMs)),
                heldLimitMs,
                UNKNOWN,
                source.leaderMs,
                source.earlierLeaderMs,
                delayMs,
                isIdle ? source.idleAt + idleAt : LIVE);
    }

    /** Returns the name under which a task commits the {@link #idleAt} of an input. */
    static String idleKey(String topic) {
        return "applied/" + topic;
    }
}
