package io.streamwright.task.time;

import com.google.common.collect.Maps;
import io.streamwright.task.input.OffsetValues;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * How far in event time all inputs are written, as derived from one reading.
 *
 * @param version increases when anything changes that could advance a task's time
 * @param shared the newest timestamps and the shifts that tasks have committed for each other, by their saved names
 * @param usesSilence whether an input can count as silent or idle in it
 * @param failure why later readings have failed, if the last one has
 */
record Progress(
        long version,
        Reading reading,
        Map<String, TopicProgress> topics,
        Map<TopicPartition, InputProgress> inputs,
        Map<String, Long> shared,
        boolean usesSilence,
        Optional<String> failure) {
    static final Progress NONE = new Progress(0, Reading.NONE, Map.of(), Map.of(), Map.of(), false, Optional.empty());

    /** Returns the progress after a new reading, given the latest one that is at least the idle time older. */
    Progress next(WatermarkLayout layout, Reading now, Reading earlier) {
        Map<String, TopicProgress> newTopics = new HashMap<>();
        layout.topics.forEach(
                (name, topic) -> newTopics.put(name, topic(name).next(topic, layout, now, earlier, newTopics)));
        Map<TopicPartition, InputProgress> newInputs = Maps.toMap(
                now.endOffsets().keySet(),
                input -> layout.hasWatermark(input.topic())
                        ? newTopics
                                .getOrDefault(input.topic(), TopicProgress.NONE)
                                .inputOf(input, layout, now, earlier)
                        : InputProgress.ofSource(input, now, earlier));
        OffsetValues all = now.saved(
                layout.sharedKeys.isEmpty() ? Set.of() : now.positions().keySet());
        Map<String, Long> newShared = Map.copyOf(Maps.filterValues(
                Maps.asMap(layout.sharedKeys, key -> all.get(key, Long.MAX_VALUE)),
                value -> now.plausible(value) == value));
        boolean isSame =
                failure.isEmpty() && newInputs.equals(inputs) && newShared.equals(shared) && now.hasOffsetsOf(reading);
        return new Progress(
                version + (isSame ? 0 : 1),
                now,
                newTopics,
                newInputs,
                newShared,
                earlier.number() > 0,
                Optional.empty());
    }

    Progress failed(String cause) {
        return new Progress(version, reading, topics, inputs, shared, usesSilence, Optional.of(cause));
    }

    TopicProgress topic(String topic) {
        return topics.getOrDefault(topic, TopicProgress.NONE);
    }
}
