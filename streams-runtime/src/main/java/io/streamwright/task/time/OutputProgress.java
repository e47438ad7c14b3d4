package io.streamwright.task.time;

import static io.streamwright.task.time.Watermark.UNKNOWN;

import io.streamwright.task.input.SavedTimes;
import java.util.OptionalLong;

/**
 * How far in event time a task has written one repartition topic, over all its partitions. The task commits this with
 * its offsets, for downstream tasks to read.
 *
 * <p>Confined to the thread that creates it.
 */
public final class OutputProgress {
    private final String key;

    private long records;
    private long newestMs = UNKNOWN;
    private long timeMs = UNKNOWN;
    private long limitMs = UNKNOWN;
    private long delayMs;

    OutputProgress(String topic) {
        this.key = "output/" + topic + "/";
    }

    /** Notes a record for the topic. */
    public void written(long timestamp) {
        records++;
        newestMs = Math.max(newestMs, timestamp);
    }

    /**
     * Returns whether downstream tasks would learn more from {@link #advance} than they know.
     *
     * @param sinks the watermark before the topic's sinks
     * @param sinksMs the time of those sinks
     */
    boolean canAdvance(Watermark sinks, long sinksMs) {
        return sinksMs > timeMs || sinks.timeMs() > limitMs;
    }

    /** Takes the time of the topic's sinks. All due results must have been written. */
    void advance(Watermark sinks, long sinksMs) {
        timeMs = Math.max(timeMs, sinksMs);
        limitMs = Math.max(UNKNOWN, sinks.timeMs());
        delayMs = sinks.delayMs();
    }

    long records() {
        return records;
    }

    /** Returns the highest timestamp written. */
    long newestMs() {
        return newestMs;
    }

    /** Returns the time up to which the topic is written. Only records that were out of order in a source are older. */
    long timeMs() {
        return timeMs;
    }

    /** Returns the time of the task's input, beyond which it must not be assumed to be while that input is live. */
    long limitMs() {
        return limitMs;
    }

    /** Returns how far operators in the task or upstream of it emit their held results behind their own time. */
    long delayMs() {
        return delayMs;
    }

    /**
     * Adds the progress to offset metadata.
     *
     * @param inputMs the watermark of the task's inputs, if it has one; only instances of an older version read it
     */
    void save(SavedTimes saved, OptionalLong inputMs) {
        saved.put(key + "records", records);
        saved.put(key + "max", newestMs);
        saved.put(key + "watermark", timeMs);
        saved.put(key + "limit", limitMs);
        inputMs.ifPresent(value -> saved.put(key + "input", value));
        if (delayMs != 0) {
            saved.put(key + "held", delayMs);
        }
    }

    /**
     * Replaces this progress with a committed one, and returns whether {@code saved} had any for this topic.
     *
     * @param partitionTimeMs the limit if an older version has committed none
     */
    boolean load(SavedTimes saved, long partitionTimeMs) {
        records = saved.get(key + "records", 0);
        newestMs = saved.get(key + "max");
        timeMs = saved.get(key + "watermark");
        delayMs = saved.get(key + "held", 0);
        limitMs = saved.get(key + "limit", saved.get(key + "input", partitionTimeMs) - delayMs);
        return saved.get(key + "records") != SavedTimes.NONE;
    }
}
