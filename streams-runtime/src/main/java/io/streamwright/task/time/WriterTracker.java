package io.streamwright.task.time;

import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.input.SavedTimes;
import io.streamwright.task.time.UpstreamSample.WriterState;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Compares successive readings of one upstream task's committed offsets, to tell whether it is idle or far ahead of the
 * other writers of its repartition topic.
 *
 * <p>A lack of output alone does not make a task idle. One that is down, restoring or failing keeps the watermark from
 * advancing for as long as it has unread input.
 *
 * <p>Guarded by the lock of the {@link UpstreamMonitor}.
 */
final class WriterTracker {
    private static final int MAX_HISTORY = 1_024;

    private final WatermarkLayout.Writer writer;
    private final long idleMs;
    private final OutputProgress progress;

    /**
     * The total number of records that the upstream task had written, by the event time that it committed with them.
     * Used to estimate how many records it is ahead of slower tasks.
     */
    private final NavigableMap<Long, Long> recordsByWatermark = new TreeMap<>();

    private final Map<TopicPartition, MergedSource> mergedSources = new HashMap<>();

    private SavedTimes saved = new SavedTimes();
    private boolean commitsProgress;
    private long activity = -1;
    private long quietSinceMs;
    private long lastOffsetSum = -1;
    private long lastInputMs;
    private long caughtUpAtMs = UpstreamSample.NEVER;
    private @Nullable Target target;

    WriterTracker(WatermarkLayout.Writer writer, long idleMs) {
        this.writer = writer;
        this.idleMs = idleMs;
        this.progress = new OutputProgress(writer.topic());
    }

    /**
     * Returns the upstream task's event-time progress and idleness, updated from newly read offsets.
     *
     * @param upstream by repartition topic, the states of the tasks that write this task's inputs, computed from the
     *     same offsets
     */
    WriterState update(OffsetReading reading, Map<String, List<WriterState>> upstream) {
        long nowMs = reading.timeMs();
        saved = new SavedTimes();
        long inputTimeMs = CommittedTime.UNKNOWN;
        long offsetSum = 0;
        for (TopicPartition input : writer.inputs()) {
            OffsetAndMetadata position = reading.position(input);
            CommittedTime time = CommittedTime.decode(position.metadata());
            saved.merge(time.saved());
            inputTimeMs = Math.max(inputTimeMs, time.partitionTime());
            offsetSum += position.offset();
        }
        // Kafka Streams and older versions commit no progress. Their partition time stands in for it.
        commitsProgress = progress.load(saved) || inputTimeMs == CommittedTime.UNKNOWN;
        long newActivity = commitsProgress ? progress.records() : offsetSum;
        if (newActivity != activity) {
            activity = newActivity;
            quietSinceMs = nowMs;
        }
        if (offsetSum != lastOffsetSum) {
            lastOffsetSum = offsetSum;
            lastInputMs = nowMs;
        }
        pursue(newTarget(reading, upstream), reading);
        long idleAtMs = WriterState.idleAtMs(caughtUpAtMs, quietSinceMs, idleMs);
        TopicPartition laggingInput = Collections.max(
                writer.inputs(),
                Comparator.comparingLong(reading::lag).thenComparing(input -> upstream.containsKey(input.topic())));
        return new WriterState(
                writer.task(),
                commitsProgress ? progress.watermarkMs() : inputTimeMs,
                progress.watermarkMs(),
                progress.maxTimestamp(),
                heldBackMs(upstream),
                caughtUpAtMs,
                idleAtMs,
                inputTimeMs,
                lastInputMs > idleAtMs,
                quietSinceMs,
                laggingInput,
                reading.lag(laggingInput));
    }

    /** Results that are held back further upstream will reach this task's output as far behind as they are there. */
    private long heldBackMs(Map<String, List<WriterState>> upstream) {
        return writer.inputs().stream()
                .flatMap(input -> upstream.getOrDefault(input.topic(), List.of()).stream())
                .mapToLong(WriterState::heldBackMs)
                .reduce(progress.heldBackMs(), Math::max);
    }

    private Target newTarget(OffsetReading reading, Map<String, List<WriterState>> upstream) {
        long sourcesAtMs = reading.timeMs();
        long watermarkMs = Long.MAX_VALUE;
        for (TopicPartition input : writer.inputs()) {
            List<WriterState> states = upstream.getOrDefault(input.topic(), List.of());
            sourcesAtMs = states.stream().mapToLong(WriterState::caughtUpAtMs).reduce(sourcesAtMs, Math::min);
            if (!states.isEmpty()) {
                watermarkMs = Math.min(
                        watermarkMs,
                        UpstreamSample.highestPlausible(states, WriterState::watermarkMs, reading.wallClockMs()));
            }
        }
        return new Target(sourcesAtMs, reading, watermarkMs);
    }

    /**
     * Updates the time at which the upstream task was last caught up with its input. A busy task never reaches the
     * current end offsets, so it is compared with earlier ones until it reaches those.
     *
     * @param newest the current end offsets and event time of its input
     */
    private void pursue(Target newest, OffsetReading current) {
        if (target == null) {
            target = newest;
        }
        Target reached = hasReached(newest, current) ? newest : target;
        if (hasReached(reached, current)) {
            caughtUpAtMs = reached.sourcesAtMs;
            target = newest;
        }
    }

    private boolean hasReached(Target wanted, OffsetReading current) {
        // A writer without progress may leave a final transaction marker uncommitted.
        long slack = commitsProgress ? 0 : 1;
        return !OperatorClocks.isPaused(saved)
                && progress.inputWatermarkMs() >= wanted.watermarkMs
                && writer.inputs().stream()
                        .map(TopicPartition::topic)
                        .allMatch(topic -> InputFloors.hasApplied(
                                saved, topic, wanted.offsets.readers().getOrDefault(topic, ReaderState.NONE)))
                && writer.inputs().stream()
                        .allMatch(input -> current.position(input).offset() + slack >= wanted.offsets.endOffset(input));
    }

    /**
     * Returns the state of each source partition that the task combines with other inputs. Call it after {@code
     * update}, with the same offsets.
     *
     * @param task the result of {@code update}
     */
    List<WriterState> updateMergedSources(OffsetReading reading, WriterState task) {
        if (writer.inputs().size() == 1 || !commitsProgress) {
            return List.of();
        }
        return writer.inputs().stream()
                .filter(input -> !reading.readers().containsKey(input.topic()))
                .map(input -> mergedSources
                        .computeIfAbsent(input, any -> new MergedSource(input, idleMs))
                        .update(reading, task))
                .toList();
    }

    /**
     * Returns about how many records the upstream task has committed since its output reached the event time {@code
     * timeMs}. It also records the current count, so call it once after each {@code update}.
     */
    long recordsAheadOf(long timeMs, long wallClockMs) {
        if (!FutureTimestamps.isPlausible(progress.watermarkMs(), wallClockMs)) {
            return 0; // the other writers would never catch up, and the task would pause for good
        }
        if (recordsByWatermark.size() == MAX_HISTORY) {
            recordsByWatermark.pollLastEntry();
        }
        recordsByWatermark.put(progress.watermarkMs(), progress.records());
        Long passedMs = recordsByWatermark.floorKey(timeMs);
        if (passedMs != null) {
            recordsByWatermark.headMap(passedMs).clear();
        }
        return progress.records() - recordsByWatermark.firstEntry().getValue();
    }

    /**
     * The end offsets and watermark that a task must reach to have processed all source records that existed at {@code
     * sourcesAtMs}.
     */
    private record Target(long sourcesAtMs, OffsetReading offsets, long watermarkMs) {}
}
