package io.streamwright.task.time;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.task.input.SavedTimes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * How far in event time all inputs are written, as derived from one reading.
 *
 * @param version increases when anything changes that could advance a task's time
 * @param topics the progress of the repartition topics
 * @param sources the progress of the partitions without a watermark
 * @param shared the newest timestamps and the shifts that tasks have committed for each other, by their saved names
 * @param failure why later readings have failed, if the last one has
 */
record Progress(
        long version,
        Reading reading,
        Map<String, TopicProgress> topics,
        Map<TopicPartition, InputProgress> sources,
        Map<String, Long> shared,
        Optional<String> failure) {
    static final Progress NONE = new Progress(0, Reading.NONE, Map.of(), Map.of(), Map.of(), Optional.empty());

    /** Returns the progress after a new reading, given the latest one that is at least the idle time older. */
    Progress next(WatermarkLayout layout, Reading now, Reading earlier) {
        Map<String, TopicProgress> newTopics = new HashMap<>();
        layout.topics()
                .forEach((name, spec) -> newTopics.put(name, topic(name).next(spec, layout, now, earlier, newTopics)));
        Map<TopicPartition, InputProgress> newSources = Maps.toMap(
                Sets.filter(now.positions().keySet(), partition -> !layout.hasWatermark(partition.topic())),
                partition -> InputProgress.ofSource(partition, now, earlier));
        SavedTimes all = now.saved(
                layout.sharedKeys().isEmpty() ? Set.of() : now.positions().keySet());
        Map<String, Long> newShared = Map.copyOf(Maps.filterValues(
                Maps.asMap(layout.sharedKeys(), key -> all.get(key, Long.MAX_VALUE)), now::isPlausible));
        var same = new Progress(version, now, newTopics, newSources, newShared, Optional.empty());
        return same.evidence().equals(evidence())
                ? same
                : new Progress(version + 1, now, newTopics, newSources, newShared, Optional.empty());
    }

    private List<Object> evidence() {
        return List.of(
                failure,
                reading.endOffsets(),
                Maps.transformValues(reading.positions(), Reading.Position::offset),
                Maps.transformValues(topics, TopicProgress::input),
                sources,
                shared);
    }

    Progress failed(String cause) {
        return new Progress(version, reading, topics, sources, shared, Optional.of(cause));
    }

    TopicProgress topic(String topic) {
        return topics.getOrDefault(topic, TopicProgress.NONE);
    }
}
