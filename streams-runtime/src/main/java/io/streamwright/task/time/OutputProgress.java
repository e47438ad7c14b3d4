package io.streamwright.task.time;

import io.streamwright.task.input.SavedTimes;

/**
 * How far a task has written one repartition topic, over all its partitions.
 *
 * <p>Confined to the task's thread.
 */
public final class OutputProgress {
    private final String key;

    private long records;
    private long maxTimestamp = SavedTimes.NONE;
    private long watermarkMs = SavedTimes.NONE;
    private long inputWatermarkMs = Long.MAX_VALUE;

    OutputProgress(String topic) {
        this.key = "output/" + topic + "/";
    }

    /** Notes a record for the topic. */
    public void written(long timestamp) {
        records++;
        maxTimestamp = Math.max(maxTimestamp, timestamp);
    }

    /** Advances the watermark. All due results must have been written. */
    void advance(long leadMs, long floorMs, long newInputWatermarkMs) {
        watermarkMs = Math.max(watermarkMs, maxTimestamp - leadMs);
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

    /** Returns the time before which the task writes only records that were out of order at their source. */
    long watermarkMs() {
        return watermarkMs;
    }

    /** Returns the watermark that the task had applied; {@link Long#MAX_VALUE} if its input has none. */
    long inputWatermarkMs() {
        return inputWatermarkMs;
    }

    void save(SavedTimes saved) {
        saved.put(key + "records", records);
        saved.put(key + "max", maxTimestamp);
        saved.put(key + "watermark", watermarkMs);
        if (inputWatermarkMs != Long.MAX_VALUE) {
            saved.put(key + "input", inputWatermarkMs);
        }
    }

    /** Takes over committed progress, and returns whether there was any. */
    boolean load(SavedTimes saved) {
        records = saved.get(key + "records", 0);
        maxTimestamp = saved.get(key + "max");
        watermarkMs = saved.get(key + "watermark");
        inputWatermarkMs = saved.get(key + "input", Long.MAX_VALUE);
        return saved.get(key + "records") != SavedTimes.NONE;
    }
}
