package io.streamwright.task.time;

import io.streamwright.StreamsConfig;
import org.jspecify.annotations.Nullable;

/**
 * The settings about event time.
 *
 * @param watermarks whether time behind a repartition follows the slowest upstream task
 * @param idleMs how long an upstream task without input and output holds time back
 * @param idleAdvanceMs after how long an idle source follows the wall clock; negative: never
 * @param maxAheadMs how far a timestamp may be ahead of the wall clock; negative: no limit
 * @param lateRecordsTopic the dead-letter topic for late records; null if there is none
 */
public record TimeSettings(
        boolean watermarks,
        long idleMs,
        long idleAdvanceMs,
        long maxAheadMs,
        @Nullable String lateRecordsTopic) {
    public static TimeSettings of(StreamsConfig config) {
        return new TimeSettings(
                config.getBoolean(StreamsConfig.WATERMARKS_ENABLED_CONFIG),
                config.getLong(StreamsConfig.WATERMARK_IDLE_MS_CONFIG),
                config.getLong(StreamsConfig.SOURCE_IDLE_ADVANCE_MS_CONFIG),
                config.getLong(StreamsConfig.MAX_TIMESTAMP_AHEAD_MS_CONFIG),
                config.getString(StreamsConfig.LATE_RECORDS_TOPIC_CONFIG));
    }

    /**
     * Returns the settings for a test driver, which cannot wait for the idle time. With one partition it emits in the
     * same order as the driver of Kafka Streams, which a watermark would change.
     */
    public TimeSettings forDriver(boolean hasSeveralPartitions) {
        return new TimeSettings(
                watermarks && (hasSeveralPartitions || advancesWhenIdle()),
                0,
                idleAdvanceMs,
                maxAheadMs,
                lateRecordsTopic);
    }

    boolean advancesWhenIdle() {
        return idleAdvanceMs >= 0;
    }
}
