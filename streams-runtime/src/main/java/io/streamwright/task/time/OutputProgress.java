package io.streamwright.task.time;

import io.streamwright.task.input.SavedTimes;

/**
 * Tracks how far in event time a task has written one repartition topic, over all its partitions. The task commits this
 * with its offsets, for downstream tasks to read.
 *
 * <p>Confined to the task's thread.
 */
public final class OutputProgress {
    private final String key;

    private long records;
    private long maxTimestamp = SavedTimes.NONE;
    private long watermarkMs = SavedTimes.NONE;
    private long inputWatermarkMs = Long.MAX_VALUE;
    private long heldBackMs;

    OutputProgress(String topic) {
        this.key = "output/" + topic + "/";
    }

    /** Notes a record for the topic. */
    public void written(long timestamp) {
        records++;
        maxTimestamp = Math.max(maxTimestamp, timestamp);
    }

    /**
     * Advances the event time up to which the task has completely written the topic. All due results must have been
     * written.
     *
     * @param leadMs how far the task's input is ahead of its slowest upstream task; subtracted from the highest
     *     timestamp written
     * @param belowWrittenMs how far below that timestamp results can be that the task's operators still hold back
     * @param belowReceivedMs how far those results can be below the highest timestamp that their operator has received
     * @param floorMs the event time that the sinks have reached even without records; {@code Long.MAX_VALUE} is ignored
     * @param newInputWatermarkMs the event time up to which upstream tasks have written this task's input
     */
    void advance(long leadMs, long belowWrittenMs, long belowReceivedMs, long floorMs, long newInputWatermarkMs) {
        heldBackMs = belowReceivedMs;
        watermarkMs = Math.max(watermarkMs, maxTimestamp - Math.max(leadMs, belowWrittenMs));
        if (floorMs != Long.MAX_VALUE) {
            watermarkMs = Math.max(watermarkMs, floorMs);
        }
        inputWatermarkMs = newInputWatermarkMs;
    }

    long records() {
        return records;
    }

    long maxTimestamp() {
        return maxTimestamp;
    }

    /**
     * Returns the event time up to which the task has completely written the topic. Later output has an earlier
     * timestamp only if it was already out of order in the source topic.
     */
    long watermarkMs() {
        return watermarkMs;
    }

    /**
     * Returns the event time up to which the task had consumed the output of its own upstream tasks when this progress
     * was recorded; {@link Long#MAX_VALUE} if that is not tracked for its input.
     */
    long inputWatermarkMs() {
        return inputWatermarkMs;
    }

    /** Returns the longest delay, in event time, with which the task's operators emit the results that they hold back. */
    long heldBackMs() {
        return heldBackMs;
    }

    void save(SavedTimes saved) {
        saved.put(key + "records", records);
        saved.put(key + "max", maxTimestamp);
        saved.put(key + "watermark", watermarkMs);
        if (inputWatermarkMs != Long.MAX_VALUE) {
            saved.put(key + "input", inputWatermarkMs);
        }
        if (heldBackMs != 0) {
            saved.put(key + "held", heldBackMs);
        }
    }

    /**
     * Replaces this progress with the values in {@code saved}, read from committed offset metadata, and returns whether
     * it had any for this topic.
     */
    boolean load(SavedTimes saved) {
        records = saved.get(key + "records", 0);
        maxTimestamp = saved.get(key + "max");
        watermarkMs = saved.get(key + "watermark");
        inputWatermarkMs = saved.get(key + "input", Long.MAX_VALUE);
        heldBackMs = saved.get(key + "held", 0);
        return saved.get(key + "records") != SavedTimes.NONE;
    }
}
