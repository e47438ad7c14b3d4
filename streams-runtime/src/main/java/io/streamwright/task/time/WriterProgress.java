package io.streamwright.task.time;

import static io.streamwright.task.time.Watermark.UNKNOWN;

import io.streamwright.task.input.OffsetValues;
import io.streamwright.task.input.TimeTable;
import io.streamwright.task.input.TimeTable.Rounding;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * How far in event time a task has written one repartition topic, as it commits that with its offsets.
 *
 * @param number grows whenever it has written, to more than that of any output of the task so far. Readers can then tell
 *     even from a rounded number that it has not written, by comparing that with an earlier {@link #LAST_NUMBER}.
 * @param newestMs the highest timestamp written
 * @param timeMs the time up to which the topic is written. Only records that were out of order in a source are older.
 * @param limitMs the time of the task's input, beyond which it must not be assumed to be while that input is live
 * @param delayMs how far operators in the task or upstream of it emit their held results behind their own time
 */
record WriterProgress(long number, long newestMs, long timeMs, long limitMs, long delayMs) {
    static final WriterProgress NONE = new WriterProgress(0, UNKNOWN, UNKNOWN, UNKNOWN, 0);

    /** The name under which compact metadata has the exact highest {@link #number} of all the task's outputs. */
    static final String LAST_NUMBER = "output/records";

    private static String key(String topic, String name) {
        return "output/" + topic + "/" + name;
    }

    /** Returns all names that {@link #save} uses for a topic. */
    static Stream<String> keys(String topic) {
        return Stream.of("records", "max", "watermark", "limit", "input", "held")
                .map(name -> key(topic, name));
    }

    /** Returns the names of the times up to which readers may rely on a topic. */
    static Stream<String> promiseKeys(String topic) {
        return Stream.of("watermark", "limit", "input").map(name -> key(topic, name));
    }

    /** Returns the names that are saved for the topics. A lower time, a longer delay and a later record only delay readers. */
    static List<TimeTable.Column> columns(Set<String> topics) {
        return List.of(
                TimeTable.Column.of(topics, topic -> key(topic, "records"), Rounding.UP),
                TimeTable.Column.of(topics, topic -> key(topic, "max"), Rounding.DOWN),
                TimeTable.Column.of(topics, topic -> key(topic, "watermark"), Rounding.DOWN),
                TimeTable.Column.of(topics, topic -> key(topic, "limit"), Rounding.DOWN),
                TimeTable.Column.of(topics, topic -> key(topic, "held"), Rounding.UP));
    }

    /**
     * Returns a writer's progress in a reading. If it has committed none, as Kafka Streams, its partition time
     * stands in for it. Progress that another version of the topology has packed is unknown, but may be behind that time. So are the rows of a fill.
     */
    static WriterProgress of(WatermarkLayout.Writer writer, WatermarkLayout layout, Reading reading) {
        OffsetValues saved = reading.saved(writer.inputs());
        long partitionTimeMs = UNKNOWN;
        long offsets = 0;
        for (TopicPartition input : writer.inputs()) {
            partitionTimeMs =
                    Math.max(partitionTimeMs, reading.position(input).time().partitionTime());
            offsets += reading.position(input).offset();
        }
        long timeMs = saved.get(LAST_NUMBER) == OffsetValues.NONE && !layout.hasFill() ? partitionTimeMs : UNKNOWN;
        return load(writer.topic(), saved, partitionTimeMs)
                .orElse(new WriterProgress(partitionTimeMs == UNKNOWN ? 0 : offsets, timeMs, timeMs, timeMs, 0));
    }

    /** Returns the committed progress, if there is any. Without a limit, its input's time stands in. */
    static Optional<WriterProgress> load(String topic, OffsetValues saved, long partitionTimeMs) {
        long number = saved.get(key(topic, "records"));
        long delayMs = saved.get(key(topic, "held"), 0);
        long limitMs = saved.get(key(topic, "limit"), saved.get(key(topic, "input"), partitionTimeMs) - delayMs);
        var progress = new WriterProgress(
                number, saved.get(key(topic, "max")), saved.get(key(topic, "watermark")), limitMs, delayMs);
        return number == OffsetValues.NONE ? Optional.empty() : Optional.of(progress);
    }

    /**
     * Returns its time as a leader. That may still wait for idle tasks further upstream. Its timestamps do not, so with
     * those the idle times of successive repartitions run together instead of adding up.
     *
     * @param horizonMs the highest timestamp that the time of the sources can have followed
     */
    long leaderMs(long topicDelayMs, long horizonMs, Reading reading) {
        long followedMs = newestMs <= horizonMs ? reading.plausible(newestMs) : UNKNOWN;
        return Math.max(reading.plausible(timeMs), followedMs - topicDelayMs);
    }

    /** Adds this to offset metadata. */
    void save(String topic, OffsetValues saved) {
        saved.put(key(topic, "records"), number);
        saved.put(key(topic, "max"), newestMs);
        saved.put(key(topic, "watermark"), timeMs);
        saved.put(key(topic, "limit"), limitMs);

        if (delayMs != 0) {
            saved.put(key(topic, "held"), delayMs);
        }
    }
}
