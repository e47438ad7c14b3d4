package io.streamwright.task.time;

import com.google.common.math.LongMath;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.time.UpstreamSample.WriterState;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Tracks a source partition that an upstream task merges or joins with other inputs before it writes a repartition
 * topic. The task's own progress follows the input whose records arrive first. The partition therefore counts as a
 * further writer, and holds the watermark back until it has caught up or is idle.
 *
 * <p>Guarded by the lock of the {@link UpstreamMonitor}.
 */
final class MergedSource {
    private final TopicPartition partition;
    private final long idleMs;

    private long lastOffset = -1;
    private long quietSinceMs;
    private long caughtUpAtMs = UpstreamSample.NEVER;

    MergedSource(TopicPartition partition, long idleMs) {
        this.partition = partition;
        this.idleMs = idleMs;
    }

    /**
     * Returns the partition's progress and idleness, updated from newly read offsets.
     *
     * @param task the state of the upstream task, computed from the same offsets
     */
    WriterState update(OffsetReading reading, WriterState task) {
        long nowMs = reading.timeMs();
        OffsetAndMetadata position = reading.position(partition);
        if (position.offset() != lastOffset) {
            lastOffset = position.offset();
            quietSinceMs = nowMs;
        }
        long lag = reading.lag(partition);
        if (lag == 0) {
            caughtUpAtMs = nowMs;
        }
        // A processor may have moved the timestamps forward.
        long shiftMs = Math.max(0, LongMath.saturatedSubtract(task.maxTimestamp(), task.inputTimeMs()));
        long partitionTime = CommittedTime.decode(position.metadata()).partitionTime();
        return new WriterState(
                task.task(),
                Math.min(task.limitMs(), LongMath.saturatedAdd(partitionTime, shiftMs)),
                task.watermarkMs(),
                task.maxTimestamp(),
                task.heldBackMs(),
                task.caughtUpAtMs(),
                WriterState.idleAtMs(caughtUpAtMs, quietSinceMs, idleMs),
                task.inputTimeMs(),
                false,
                quietSinceMs,
                partition,
                lag);
    }
}
