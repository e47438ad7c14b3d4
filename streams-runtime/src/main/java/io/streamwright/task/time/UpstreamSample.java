package io.streamwright.task.time;

import com.google.common.collect.Maps;
import io.streamwright.task.input.SavedTimes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * The progress of all inputs, as derived from one reading.
 *
 * @param version increases when anything changes that could advance a task's time
 * @param topics the progress of the repartition topics
 * @param sources the progress of the other partitions
 * @param shared the newest timestamps and the shifts that tasks have committed for each other, by their saved names
 * @param failure why later readings have failed, if the last one has
 */
record UpstreamSample(
        long version,
        Reading reading,
        Map<String, TopicProgress> topics,
        Map<TopicPartition, InputProgress> sources,
        Map<String, Long> shared,
        Optional<String> failure) {
    static final UpstreamSample NONE =
            new UpstreamSample(0, Reading.NONE, Map.of(), Map.of(), Map.of(), Optional.empty());

    /**
     * Returns the sample that follows this one.
     *
     * @param earlier the latest reading that is at least the idle time older than {@code now}
     */
    UpstreamSample next(WatermarkLayout layout, Reading now, Reading earlier) {
        Map<String, TopicProgress> newTopics = new HashMap<>();
        for (String topic : layout.trackedTopics()) {
            newTopics.put(topic, topic(topic).next(topic, layout, now, earlier, newTopics));
        }
        Map<TopicPartition, InputProgress> newSources = now.positions().keySet().stream()
                .filter(partition -> !layout.hasWatermark(partition.topic()))
                .collect(Collectors.toMap(
                        partition -> partition, partition -> InputProgress.ofSource(partition, now, earlier)));
        Map<String, Long> newShared = shared(layout, now);
        boolean changed = failure.isPresent()
                || !now.endOffsets().equals(reading.endOffsets())
                || !offsets(now).equals(offsets(reading))
                || !inputs(newTopics).equals(inputs(topics))
                || !newSources.equals(sources)
                || !newShared.equals(shared);
        return new UpstreamSample(version + (changed ? 1 : 0), now, newTopics, newSources, newShared, Optional.empty());
    }

    private static Map<String, Long> shared(WatermarkLayout layout, Reading reading) {
        var all = new SavedTimes();
        if (!layout.sharedKeys().isEmpty()) {
            reading.positions()
                    .values()
                    .forEach(position -> all.merge(position.time().saved()));
        }
        Map<String, Long> shared = new HashMap<>();
        for (String key : layout.sharedKeys()) {
            long value = all.get(key, Long.MIN_VALUE);
            if (value != Long.MIN_VALUE && reading.plausible(value) == value) {
                shared.put(key, value);
            }
        }
        return shared;
    }

    private static Map<TopicPartition, Long> offsets(Reading reading) {
        return Maps.transformValues(reading.positions(), Reading.Position::offset);
    }

    private static Map<String, InputProgress> inputs(Map<String, TopicProgress> topics) {
        return Maps.transformValues(topics, TopicProgress::input);
    }

    UpstreamSample failed(String cause) {
        return new UpstreamSample(version, reading, topics, sources, shared, Optional.of(cause));
    }

    TopicProgress topic(String topic) {
        return topics.getOrDefault(topic, TopicProgress.NONE);
    }

    /** Returns the number of uncommitted offsets in all partitions. */
    long lag() {
        return reading.endOffsets().keySet().stream().mapToLong(reading::lag).sum();
    }
}
