package io.streamwright.task.time;

import com.google.common.math.LongMath;
import io.streamwright.processor.TaskId;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.SavedTimes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how far event time has advanced on a task's input partitions, which are addressed by index. Repartition topics
 * follow their watermark, the time that all upstream tasks have reached, and idle source topics may follow the wall
 * clock.
 *
 * <p>Confined to the task's thread.
 */
final class InputTimes {
    private final List<InputQueue> queues;
    private final boolean advancesWhenIdle;

    /**
     * By index of the input partition, the event time up to which all upstream tasks have written it; null where that
     * is not tracked.
     */
    private final @Nullable InputWatermark[] watermarks;

    private final @Nullable IdleAdvance[] idleAdvances;
    private final List<InputWatermark> allWatermarks = new ArrayList<>();
    private final List<IdleAdvance> allIdleAdvances = new ArrayList<>();

    InputTimes(TaskId task, List<InputQueue> queues, WatermarkLayout layout, TimeSettings settings, SavedTimes saved) {
        this.queues = queues;
        this.advancesWhenIdle = settings.advancesWhenIdle();
        this.watermarks = new InputWatermark[queues.size()];
        this.idleAdvances = new IdleAdvance[queues.size()];
        for (int input = 0; input < queues.size(); input++) {
            String topic = queues.get(input).partition().topic();
            if (layout.hasWatermark(topic)) {
                var watermark = new InputWatermark(queues, input, layout.mayShiftTimestamps(topic), saved);
                watermarks[input] = watermark;
                allWatermarks.add(watermark);
            } else if (settings.advancesWhenIdle() && layout.needsTime(task)) {
                var idle = new IdleAdvance(queues.get(input), settings.idleAdvanceMs(), saved);
                idleAdvances[input] = idle;
                allIdleAdvances.add(idle);
            }
        }
    }

    boolean needsSamples() {
        return !allWatermarks.isEmpty() || !allIdleAdvances.isEmpty();
    }

    void update(UpstreamSample sample) {
        allWatermarks.forEach(watermark -> watermark.update(sample));
        allIdleAdvances.forEach(idle -> idle.update(sample));
    }

    boolean canAdvance() {
        return needsSamples()
                && (allWatermarks.stream().anyMatch(InputWatermark::canAdvance)
                        || allIdleAdvances.stream().anyMatch(IdleAdvance::canAdvance));
    }

    void advance() {
        allWatermarks.forEach(InputWatermark::advance);
        allIdleAdvances.forEach(IdleAdvance::advance);
    }

    boolean isSettled() {
        return allWatermarks.stream().allMatch(InputWatermark::isSettled);
    }

    /**
     * Returns the most by which the partition time of a given input exceeds the event time that the upstream tasks of
     * those inputs have reached; 0 if none is ahead.
     *
     * @param inputs indexes of the task's input partitions
     */
    long leadMs(int[] inputs) {
        return leadMs(inputs, inputs);
    }

    /** Like {@link #leadMs(int[])}, but compares {@code inputs} with the upstream tasks of {@code others}. */
    long leadMs(int[] inputs, int[] others) {
        long leadMs = 0;
        for (int held : others) {
            InputWatermark watermark = watermarks[held];
            if (watermark != null) {
                for (int input : inputs) {
                    leadMs = Math.max(
                            leadMs,
                            LongMath.saturatedSubtract(queues.get(input).partitionTime(), watermark.limitMs(input)));
                }
            }
        }
        return leadMs;
    }

    /**
     * Returns the event time up to which upstream tasks have written all the given inputs; {@link Long#MAX_VALUE} if
     * that is tracked for none of them.
     *
     * @param inputs indexes of the task's input partitions
     */
    long watermarkMs(int[] inputs) {
        long lowestMs = Long.MAX_VALUE;
        for (int input : inputs) {
            InputWatermark watermark = watermarks[input];
            lowestMs = watermark == null ? lowestMs : Math.min(lowestMs, watermark.limitMs(input));
        }
        return lowestMs;
    }

    /**
     * Returns the event time that all the given inputs are known to have reached even if no record arrived, from
     * upstream tasks' progress or from the wall clock while idle; -1 if it is unknown for one of them.
     *
     * @param inputs indexes of the task's input partitions
     */
    long floorMs(int[] inputs) {
        return Arrays.stream(inputs).mapToLong(this::floorMs).min().orElse(Long.MAX_VALUE);
    }

    /** Returns the floor of all inputs together. Among watermarked inputs, an idle one does not hold the others back. */
    long taskFloorMs() {
        int[] all = IntStream.range(0, queues.size()).toArray();
        return advancesWhenIdle || allWatermarks.size() < all.length
                ? floorMs(all)
                : Arrays.stream(all)
                        .mapToLong(input -> floorMs(input, all))
                        .max()
                        .orElseThrow();
    }

    /** Returns the floor of a watermarked input, as far as the upstream tasks of {@code others} have reached it too. */
    long floorMs(int input, int[] others) {
        long floorMs = floorMs(input);
        for (int other : others) {
            InputWatermark watermark = watermarks[other];
            floorMs = watermark == null ? floorMs : Math.min(floorMs, watermark.limitMs(input));
        }
        return floorMs;
    }

    private long floorMs(int input) {
        InputWatermark watermark = watermarks[input];
        IdleAdvance idle = idleAdvances[input];
        if (watermark != null) {
            return advancesWhenIdle && watermark.isUnused() ? Long.MAX_VALUE : watermark.floorMs();
        }
        return idle == null ? SavedTimes.NONE : idle.floorMs();
    }

    /**
     * Returns the stream time that the inputs justify: the highest partition time, capped at the event time that the
     * slowest upstream task has reached.
     */
    long streamTimeMs() {
        long highestMs = SavedTimes.NONE;
        for (int input = 0; input < queues.size(); input++) {
            long timeMs = queues.get(input).partitionTime();
            for (InputWatermark watermark : allWatermarks) {
                timeMs = Math.min(timeMs, watermark.limitMs(input));
            }
            highestMs = Math.max(highestMs, timeMs);
        }
        return highestMs;
    }

    String topic(int input) {
        return queues.get(input).partition().topic();
    }

    boolean advancesWhenIdle() {
        return advancesWhenIdle;
    }

    boolean hasWatermark(int input) {
        return watermarks[input] != null;
    }

    boolean hasWatermarks() {
        return !allWatermarks.isEmpty();
    }

    /**
     * Adds the event-time state of the input partition with index {@code input} to {@code saved}, which is committed as
     * that partition's offset metadata.
     */
    void save(int input, SavedTimes saved) {
        allWatermarks.forEach(watermark -> watermark.save(input, saved));
        IdleAdvance idle = idleAdvances[input];
        if (idle != null) {
            idle.save(saved);
        }
    }
}
