package io.streamwright.task.time;

import static io.streamwright.task.time.Watermark.UNKNOWN;

import io.streamwright.task.input.SavedTimes;
import io.streamwright.task.input.TimeTable;
import io.streamwright.task.input.TimeTable.Rounding;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;

/**
 * How far in event time a task has written one repartition topic, over all its partitions. The task commits this with
 * its offsets, for downstream tasks to read.
 *
 * <p>Confined to the thread that creates it.
 */
public final class OutputProgress {
    private static final String LATEST = "output/records";

    private final String key;

    /** A number that grows with each record; after {@link #renumber}, beyond those of the task's other outputs. */
    private long records;

    private boolean hasNewRecords;
    private long newestMs = UNKNOWN;
    private long timeMs = UNKNOWN;
    private long limitMs = UNKNOWN;
    private long delayMs;

    OutputProgress(String topic) {
        this.key = key(topic);
    }

    private static String key(String topic) {
        return "output/" + topic + "/";
    }

    /** Returns the names that are saved for the topics. A lower time, a longer delay and a later record only delay readers. */
    static List<TimeTable.Column> columns(Collection<String> topics) {
        return List.of(
                column(topics, "records", Rounding.UP),
                column(topics, "max", Rounding.DOWN),
                column(topics, "watermark", Rounding.DOWN),
                column(topics, "limit", Rounding.DOWN),
                column(topics, "held", Rounding.UP));
    }

    private static TimeTable.Column column(Collection<String> topics, String name, Rounding rounding) {
        return new TimeTable.Column(
                topics.stream().sorted().map(topic -> key(topic) + name).toList(), rounding);
    }

    /**
     * Gives the outputs with new records a number above all earlier ones. Readers can then tell from a rounded number that
     * an output has had none, by comparing it with the highest number of an earlier commit.
     */
    static void renumber(Collection<OutputProgress> outputs) {
        long next = highestNumber(outputs) + 1;
        for (OutputProgress output : outputs) {
            output.records = output.hasNewRecords ? next : output.records;
            output.hasNewRecords = false;
        }
    }

    private static long highestNumber(Collection<OutputProgress> outputs) {
        return outputs.stream().mapToLong(OutputProgress::records).reduce(0, Math::max);
    }

    static void saveLatest(Collection<OutputProgress> outputs, SavedTimes saved) {
        saved.put(LATEST, highestNumber(outputs));
    }

    /** Returns the highest number of the task's outputs if they were packed; otherwise {@link SavedTimes#NONE}. */
    static long latest(SavedTimes saved) {
        return saved.get(LATEST);
    }

    /** Notes a record for the topic. */
    public void written(long timestamp) {
        records++;
        hasNewRecords = true;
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
        hasNewRecords = false;
        newestMs = saved.get(key + "max");
        timeMs = saved.get(key + "watermark");
        delayMs = saved.get(key + "held", 0);
        limitMs = saved.get(key + "limit", saved.get(key + "input", partitionTimeMs) - delayMs);
        return saved.get(key + "records") != SavedTimes.NONE;
    }
}
