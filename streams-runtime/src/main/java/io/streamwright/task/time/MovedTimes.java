package io.streamwright.task.time;

import com.google.common.collect.Streams;
import io.streamwright.task.input.SavedTimes;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Adapts a task's saved times to a copy of its application, in which offsets and the names of internal topics differ. */
public final class MovedTimes {
    private MovedTimes() {}

    /**
     * Changes the entries that were committed for one input.
     *
     * @param input the input's former name
     * @param newNames of the internal topics, by their former names
     */
    public static void adapt(SavedTimes saved, String input, Map<String, String> newNames) {
        // These two are offsets. Their lowest values make readers wait for the task's next commit.
        replace(saved, Reading.PROCESSED, 0);
        replace(saved, InputProgress.idleKey(input), InputProgress.LIVE);
        Map<String, Long> renamed = new HashMap<>();
        newNames.forEach((former, topic) -> Streams.forEachPair(keys(former), keys(topic), (from, to) -> {
            Long value = saved.remove(from);
            if (value != null) {
                renamed.put(to, value);
            }
        }));
        renamed.forEach(saved::put);
    }

    private static void replace(SavedTimes saved, String name, long value) {
        if (saved.remove(name) != null) {
            saved.put(name, value);
        }
    }

    private static Stream<String> keys(String topic) {
        return Stream.concat(
                WriterProgress.keys(topic),
                Stream.of(InputTime.timeKey(topic), InputTime.floorKey(topic), InputProgress.idleKey(topic)));
    }
}
