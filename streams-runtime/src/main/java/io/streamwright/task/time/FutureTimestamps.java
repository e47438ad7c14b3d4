package io.streamwright.task.time;

import com.google.common.math.LongMath;
import io.streamwright.errors.StreamsException;
import io.streamwright.loop.Clock;
import java.time.Duration;
import java.time.Instant;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects timestamps far ahead of the wall clock. One such record makes all later ones late, also after a restart.
 *
 * <p>Confined to the task's thread.
 */
public final class FutureTimestamps {
    private static final Logger LOG = LoggerFactory.getLogger(FutureTimestamps.class);
    private static final long WARNING_AHEAD_MS = Duration.ofDays(1).toMillis();

    private final long maxAheadMs;
    private final Clock clock;

    /** The highest record timestamp that is accepted without reading the wall clock again. */
    private long limitMs;

    /**
     * Creates a check that rejects timestamps more than {@code maxAheadMs} ahead of the wall clock. If that is
     * negative, it rejects none, and warns once about a timestamp more than a day ahead.
     */
    public FutureTimestamps(long maxAheadMs, Clock clock) {
        this.maxAheadMs = maxAheadMs;
        this.clock = clock;
    }

    /**
     * Checks whether a record's timestamp is too far ahead of the wall clock.
     *
     * @return the error for the processing exception handler if it is; null if the record may be processed
     */
    public @Nullable StreamsException check(TopicPartition partition, long offset, long timestamp) {
        return timestamp <= limitMs ? null : checkAgainstClock(partition, offset, timestamp);
    }

    private @Nullable StreamsException checkAgainstClock(TopicPartition partition, long offset, long timestamp) {
        limitMs = LongMath.saturatedAdd(clock.nowMs(), maxAheadMs < 0 ? WARNING_AHEAD_MS : maxAheadMs);
        if (timestamp <= limitMs) {
            return null;
        }
        String record = "the record at topic=" + partition.topic() + " partition=" + partition.partition() + " offset="
                + offset + " has timestamp " + timestamp + " (" + Instant.ofEpochMilli(timestamp) + ")";
        if (maxAheadMs >= 0) {
            return new StreamsException(record + ", more than max.timestamp.ahead.ms=" + maxAheadMs
                    + " ahead of the wall clock; correct it in a timestamp extractor,"
                    + " or let processing.exception.handler skip it");
        }
        LOG.warn(
                "{}, far ahead of the wall clock. It advances stream time, so later records may be dropped as late."
                        + " Set max.timestamp.ahead.ms to reject such records; docs/develop/time.md says how to recover",
                record);
        limitMs = Long.MAX_VALUE;
        return null;
    }
}
