package io.streamwright.task.time;

import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.input.SavedTimes;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * The group's committed offsets, and the end offsets that were read after them. An end offset therefore lies beyond
 * every record that a committed offset accounts for.
 *
 * @param number counts the readings of an instance
 * @param monotonicMs when the reading ended
 * @param observedMs the sum of the waits between successful readings so far. Only this measures silence, so that a slow
 *     request, an outage or a pause of the process counts as none.
 * @param outages how many readings have failed or been slow so far
 * @param positions the committed offset of each partition, or its start offset if none is committed
 * @param endOffsets lacks the partitions that could not be read
 * @param failures by topic, why a partition could not be read
 * @param grownTopics the source topics with partitions that no task reads yet
 */
record Reading(
        long number,
        long monotonicMs,
        long observedMs,
        long outages,
        long wallClockMs,
        Map<TopicPartition, Position> positions,
        Map<TopicPartition, Long> endOffsets,
        Map<String, String> failures,
        Set<String> grownTopics) {
    /** Has no partitions, and so is evidence of nothing. */
    static final Reading NONE = new Reading(0, Long.MIN_VALUE, 0, 0, 0, Map.of(), Map.of(), Map.of(), Set.of());

    /** Far enough for simulations and for tests with a clock at the epoch, but not for microseconds. */
    private static final long PLAUSIBLE_AHEAD_MS = Duration.ofDays(100 * 365).toMillis();

    Position position(TopicPartition partition) {
        return positions.getOrDefault(partition, Position.NONE);
    }

    /** Returns the end offset; if it is not known, one that no task ever reaches. */
    long endOffset(TopicPartition partition) {
        return endOffsets.getOrDefault(partition, Long.MAX_VALUE);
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

    /** Returns whether all records that the partitions had in this or an earlier reading are committed. */
    boolean hasConsumed(Set<TopicPartition> partitions, Reading until) {
        return partitions.stream().allMatch(partition -> {
            Position position = position(partition);
            return position.offset + (position.isForeign() ? 1 : 0) >= until.endOffset(partition);
        });
    }

    /** Returns the times that are committed with the partitions' offsets. */
    SavedTimes saved(Set<TopicPartition> partitions) {
        return SavedTimes.union(
                partitions.stream().map(one -> position(one).time.saved()).toList());
    }

    long partitionTimeMs(Set<TopicPartition> partitions) {
        return partitions.stream()
                .mapToLong(one -> position(one).time.partitionTime())
                .reduce(Watermark.UNKNOWN, Math::max);
    }

    /** Returns whether a partition has had no record since an earlier reading. */
    boolean isSilent(TopicPartition partition, Reading earlier) {
        return endOffsets.containsKey(partition) && endOffset(partition) == earlier.endOffset(partition);
    }

    /** Ignores an absurd timestamp, so that other writers and partitions do not follow it. */
    long plausible(long timeMs) {
        return isPlausible(timeMs) ? timeMs : Watermark.UNKNOWN;
    }

    boolean isPlausible(long timeMs) {
        return timeMs <= wallClockMs + PLAUSIBLE_AHEAD_MS;
    }

    /** A committed offset with its metadata. */
    record Position(long offset, CommittedTime time) {
        static final Position NONE = new Position(0, CommittedTime.NONE);

        /** Returns whether Kafka Streams may have committed it, which leaves a final transaction marker uncommitted. */
        boolean isForeign() {
            return time.partitionTime() != CommittedTime.UNKNOWN && time.saved().equals(CommittedTime.NONE.saved());
        }
    }
}
