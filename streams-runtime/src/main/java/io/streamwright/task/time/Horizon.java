package io.streamwright.task.time;

import static io.streamwright.task.time.Watermark.UNKNOWN;

import io.streamwright.loop.Clock;
import io.streamwright.task.input.AheadRecords;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.OffsetValues;
import java.time.Instant;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the times of a task's operators from following a timestamp that their partitions' time has not followed.
 *
 * <p>Such a timestamp reaches operators not only with its record, but also from caches, buffers and stores. So until the partitions have
 * passed it, a timestamp beyond their time is held, and advances an operator only as its {@link HeldRun} allows. It costs nothing while no record is held back.
 *
 * <p>Confined to the task's thread.
 */
final class Horizon {
    /** The name under which a task commits {@link #heldMs}. */
    static final String KEY = "ahead";

    private static final Logger LOG = LoggerFactory.getLogger(Horizon.class);

    /** Null in a task without time. */
    private @Nullable Clock clock;

    /** Null if time follows every record. */
    private @Nullable AheadRecords rule;

    /** The time of a record that feeds a store outside of an input queue, if that is below its timestamp. */
    private long fedMs = Long.MAX_VALUE;

    private long heldMs = UNKNOWN;
    private long rewoundToMs = UNKNOWN;
    private boolean hasLogged;

    void judgeBy(AheadRecords newRule) {
        rule = newRule;
    }

    boolean hasRule() {
        return rule != null;
    }

    void feedAt(long timeMs) {
        fedMs = timeMs;
    }

    long fedMs() {
        return fedMs;
    }

    /** Returns a rule for the timestamps of a processor; empty if time follows every record, or the task has none. */
    Optional<AheadRecords> newRule() {
        return rule == null || clock == null ? Optional.empty() : Optional.of(rule.forOthers());
    }

    void holdBack(TopicPartition partition, long offset, long timestamp) {
        holdBack(
                () -> "the record at topic=" + partition.topic() + " partition=" + partition.partition() + " offset="
                        + offset,
                timestamp);
    }

    /** @param record describes the record for the log */
    void holdBack(Supplier<String> record, long timestamp) {
        heldMs = Math.max(heldMs, timestamp);
        if (!hasLogged) {
            hasLogged = true;
            LOG.info(
                    "{} has timestamp {} ({}), which is ahead of the wall clock."
                            + " It is processed, but stream time does not follow it; see stream.time.max.ahead.ms",
                    record.get(),
                    timestamp,
                    Instant.ofEpochMilli(timestamp));
        }
    }

    /** Returns the highest timestamp that time has not followed; {@link Watermark#UNKNOWN} once the partitions have passed it. */
    long heldMs() {
        return heldMs;
    }

    /** Returns whether a timestamp is further ahead of the wall clock than time may follow it. */
    boolean isAhead(long timestamp) {
        return rule != null && rule.isAhead(timestamp);
    }

    boolean holds() {
        return heldMs != UNKNOWN;
    }

    /** Returns the time that a timestamp stands for at a node whose partitions have reached {@code reachedMs}. */
    long timeOf(long timestamp, long reachedMs) {
        if (timestamp <= reachedMs || heldMs <= reachedMs) {
            return timestamp;
        }
        long nowMs = Objects.requireNonNull(clock).nowMs();
        // Then it has another origin, such as a wall-clock punctuation, which must go on while the input does not.
        boolean isOfOtherOrigin = timestamp <= nowMs && (nowMs < heldMs || heldMs < timestamp);
        return isOfOtherOrigin ? timestamp : reachedMs;
    }

    /** Returns a stand-in for the newest timestamp that an operator has followed, given the highest in its store. */
    long followedIn(long storedMs) {
        return holds() ? Math.min(storedMs, rewoundToMs) : storedMs;
    }

    /** Forgets the held timestamp if all partitions with a time have passed it. */
    void release(Collection<InputQueue> queues) {
        if (holds()
                && heldMs
                        <= queues.stream()
                                .mapToLong(InputQueue::partitionTime)
                                .filter(timeMs -> timeMs != UNKNOWN)
                                .min()
                                .orElse(UNKNOWN)) {
            heldMs = UNKNOWN;
        }
    }

    void save(OffsetValues saved) {
        if (holds()) {
            saved.put(KEY, heldMs);
        }
    }

    void rewind(OffsetValues saved, long partitionTimeMs, Clock wallClock) {
        clock = wallClock;
        heldMs = saved.get(KEY);
        rewoundToMs = partitionTimeMs;
    }
}
