package io.streamwright.task.time;

import com.google.common.math.LongMath;
import io.streamwright.task.input.AheadRecords;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.input.OffsetValues;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;

/**
 * The group's committed offsets, and the end offsets that were read after them. An end offset therefore lies beyond
 * every record that a committed offset accounts for.
 *
 * @param number counts the readings of an instance
 * @param monotonicMs when the reading ended
 * @param waitedMs the sum of the waits between successful readings so far. Only this measures silence, so that a slow
 *     request, an outage or a pause of the process counts as none.
 * @param wallClockMs when it began
 * @param outages how many readings have failed or been slow so far
 * @param positions the committed offset of each partition, or its start offset if it has records and none is committed
 * @param endOffsets lacks the partitions that could not be read
 * @param failures by topic, why a partition could not be read
 * @param grownTopics the source topics with partitions that no task reads yet
 */
record Reading(
        long number,
        long monotonicMs,
        long waitedMs,
        long outages,
        long wallClockMs,
        Map<TopicPartition, Position> positions,
        Map<TopicPartition, Long> endOffsets,
        Map<String, String> failures,
        Set<String> grownTopics) {
    /** Has no partitions, and so proves nothing. */
    static final Reading NONE = new Reading(0, Long.MIN_VALUE, 0, 0, 0, Map.of(), Map.of(), Map.of(), Set.of());

    /** The name under which a task with pending calls or due timers commits its {@link Position#processedOffset}. */
    static final String PROCESSED = "busy";

    /** Its value while that offset is unknown. It is below 0, since an empty partition can get pending calls in a rescale. */
    static final long NONE_PROCESSED = -2;

    Position position(TopicPartition partition) {
        return positions.getOrDefault(partition, Position.NONE);
    }

    long partitionTimeMs(TopicPartition partition) {
        return position(partition).time().partitionTime();
    }

    /** Returns the end offset; if it is not known, one that no task ever reaches. */
    long endOffset(TopicPartition partition) {
        return endOffsets.getOrDefault(partition, Long.MAX_VALUE);
    }

    /** Returns a number that grows with each record for a partition, whether that is written to it or handed over. */
    long arrivals(TopicPartition partition) {
        return LongMath.saturatedAdd(endOffset(partition), position(partition).handedRecords());
    }

    /** Returns the number of uncommitted offsets; 0 if that is not known. */
    long lag(TopicPartition partition) {
        return Math.max(0, endOffsets.getOrDefault(partition, 0L) - position(partition).offset);
    }

    long lag(Set<TopicPartition> partitions) {
        return partitions.stream().mapToLong(this::lag).sum();
    }

    boolean covers(Set<TopicPartition> partitions) {
        return endOffsets.keySet().containsAll(partitions);
    }

    /** Returns whether an offset of each partition has reached the end offset in this or an earlier reading. */
    boolean hasReached(Set<TopicPartition> partitions, Reading until, ToLongFunction<Position> offset) {
        return partitions.stream().allMatch(partition -> {
            Position position = position(partition);
            return offset.applyAsLong(position) + (position.mayLackMarker() ? 1 : 0) >= until.endOffset(partition);
        });
    }

    boolean hasOffsetsOf(Reading other) {
        return endOffsets.equals(other.endOffsets)
                && endOffsets.keySet().stream()
                        .allMatch(one -> position(one).offset == other.position(one).offset && isSilent(one, other));
    }

    /** Returns the times that are committed with the partitions' offsets. */
    OffsetValues saved(Set<TopicPartition> partitions) {
        return OffsetValues.union(
                partitions.stream().map(one -> position(one).time.saved()).toList());
    }

    /** Returns whether a partition has had no record since an earlier reading. */
    boolean isSilent(TopicPartition partition, Reading earlier) {
        return endOffsets.containsKey(partition) && arrivals(partition) == earlier.arrivals(partition);
    }

    /** Ignores an absurd timestamp, so that other writers and partitions do not follow it. */
    long plausible(long timeMs) {
        return timeMs <= wallClockMs + AheadRecords.PLAUSIBLE_AHEAD_MS ? timeMs : Watermark.UNKNOWN;
    }

    /** A committed offset with its metadata. */
    record Position(long offset, CommittedTime time) {
        static final Position NONE = new Position(0, CommittedTime.NONE);

        /** Returns this position for a task that has results to emit before it takes input. */
        Position busy() {
            var saved = new OffsetValues();
            saved.merge(time.saved());
            saved.put(OperatorClocks.PAUSED, 1);
            saved.put(PROCESSED, NONE_PROCESSED);
            return new Position(offset, new CommittedTime(time.partitionTime(), time.closings(), saved));
        }

        long handedRecords() {
            return time.saved().get(OffsetValues.HANDED_RECORDS, 0);
        }

        /** Returns the offset below which no record waits for a call. */
        long processedOffset() {
            return time.saved().get(PROCESSED, offset);
        }

        /** Returns whether Kafka Streams may have committed it, which leaves a final transaction marker uncommitted. */
        boolean mayLackMarker() {
            return time.partitionTime() != CommittedTime.UNKNOWN && time.saved().equals(CommittedTime.NONE.saved());
        }
    }
}
