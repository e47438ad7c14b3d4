package io.streamwright.task.time;

import com.google.common.math.LongMath;
import io.streamwright.errors.StreamsException;
import io.streamwright.loop.Clock;
import java.time.Instant;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Rejects the records that are further ahead of the wall clock than {@code max.timestamp.ahead.ms}.
 *
 * <p>Confined to the task's thread.
 */
public final class FutureTimestamps {
    private final long maxAheadMs;
    private final Clock clock;

    /** The highest record timestamp that is accepted without reading the wall clock again. */
    private long limitMs;

    /** Creates a check that rejects timestamps more than {@code maxAheadMs} ahead of the wall clock; none if that is negative. */
    public FutureTimestamps(long maxAheadMs, Clock clock) {
        this.maxAheadMs = maxAheadMs;
        this.clock = clock;
        this.limitMs = maxAheadMs < 0 ? Long.MAX_VALUE : 0;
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
        limitMs = LongMath.saturatedAdd(clock.nowMs(), maxAheadMs);
        if (timestamp <= limitMs) {
            return null;
        }
        String record = "the record at topic=" + partition.topic() + " partition=" + partition.partition() + " offset="
                + offset + " has timestamp " + timestamp + " (" + Instant.ofEpochMilli(timestamp) + ")";
        return new StreamsException(record + ", more than max.timestamp.ahead.ms=" + maxAheadMs
                + " ahead of the wall clock; correct it in a timestamp extractor,"
                + " or let processing.exception.handler skip it");
    }
}
