package io.streamwright.reset;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * The changes that an application reset would make, or has made.
 *
 * @param offsets the new committed input offsets
 * @param deletedTopics the internal topics to delete
 * @param emptiedTopics the internal topics to truncate, on a log that cannot delete topics
 * @param state the local state directory to delete; empty if there is none on this machine
 * @param keptOffsets the committed input offsets left unchanged; records before them are not reprocessed
 * @param notes one sentence for each other resource that is kept
 */
public record ResetPlan(
        String applicationId,
        Map<TopicPartition, Long> offsets,
        SortedSet<String> deletedTopics,
        SortedSet<String> emptiedTopics,
        Optional<Path> state,
        Map<TopicPartition, Long> keptOffsets,
        List<String> notes) {
    public ResetPlan {
        offsets = Map.copyOf(offsets);
        keptOffsets = Map.copyOf(keptOffsets);
        notes = List.copyOf(notes);
        deletedTopics = Collections.unmodifiableSortedSet(new TreeSet<>(deletedTopics));
        emptiedTopics = Collections.unmodifiableSortedSet(new TreeSet<>(emptiedTopics));
    }

    /**
     * Describes the changes for display, with one line for each new offset, each deleted or truncated topic and the
     * deleted state directory.
     */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        sorted(offsets).forEach(entry -> lines.add("read " + entry.getKey() + " from offset " + entry.getValue()));
        deletedTopics.forEach(topic -> lines.add("delete topic " + topic));
        emptiedTopics.forEach(topic -> lines.add("delete the records of topic " + topic));
        state.ifPresent(directory -> lines.add("delete local state in " + directory));
        return lines;
    }

    /** Returns one line for each thing that the reset leaves as it is. */
    public List<String> keptLines() {
        Stream<String> inputs = sorted(keptOffsets)
                .map(entry -> "input " + entry.getKey() + " stays at offset " + entry.getValue()
                        + ": earlier records are not processed again");
        return Stream.concat(inputs, notes.stream()).toList();
    }

    private static Stream<Map.Entry<TopicPartition, Long>> sorted(Map<TopicPartition, Long> offsets) {
        return offsets.entrySet().stream()
                .sorted(Map.Entry.comparingByKey(
                        Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition)));
    }
}
