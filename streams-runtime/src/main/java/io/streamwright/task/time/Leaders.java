package io.streamwright.task.time;

import static io.streamwright.task.time.Watermark.UNKNOWN;

import com.google.common.math.LongMath;
import io.streamwright.task.input.AheadRecords;
import java.util.Arrays;
import java.util.Collections;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Keeps the silent writers of a topic from following a producer whose clock is ahead.
 *
 * @param ahead the source partitions that have only such producers, while others have recent punctual records
 * @param horizonMs the highest timestamp that the time of the remaining sources can have followed
 */
record Leaders(Set<TopicPartition> ahead, long horizonMs) {
    static Leaders of(WatermarkLayout.Topic topic, TimeSettings settings, Reading now) {
        if (settings.toleranceMs() < 0) {
            return new Leaders(Set.of(), Long.MAX_VALUE);
        }
        // A reading takes a while, and the clocks of the instances differ.
        long limitMs =
                LongMath.saturatedAdd(now.wallClockMs() + UpstreamMonitor.SLOW_INTERVAL_MS, settings.toleranceMs());
        long recentMs = Math.max(0, now.wallClockMs() - AheadRecords.RECENT_MS);
        long[] times = topic.sources().stream().mapToLong(now::partitionTimeMs).toArray();
        if (Arrays.stream(times).noneMatch(timeMs -> recentMs <= timeMs && timeMs <= limitMs)) {
            return new Leaders(Set.of(), Arrays.stream(times).reduce(limitMs, Math::max));
        }
        return new Leaders(
                topic.sources().stream()
                        .filter(source -> now.partitionTimeMs(source) > limitMs)
                        .collect(Collectors.toSet()),
                limitMs);
    }

    /** Returns the time to which a writer leads the others. */
    long timeMs(WatermarkLayout.Writer writer, WriterProgress progress, long topicDelayMs, Reading reading) {
        return Collections.disjoint(writer.inputs(), ahead)
                ? progress.leaderMs(topicDelayMs, horizonMs, reading)
                : UNKNOWN;
    }
}
