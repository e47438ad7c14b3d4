package io.streamwright.reset.stopped;

import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The work that a restore or reset undoes.
 *
 * @param backTo the position in the {@link History} from which all work is undone; {@link #NO_ENTRY} if there is none
 * @param ranges the records that are read again although they were read before that position
 * @param repeatsInternal whether that also holds for all records of the internal partitions that have no range
 */
public record Rewind(long backTo, Map<TopicPartition, Range> ranges, boolean repeatsInternal) {
    public static final long NO_ENTRY = Long.MAX_VALUE;

    /** That of a rescale, after which only the offsets of internal topics start over. */
    public static final Rewind NOTHING = new Rewind(NO_ENTRY, Map.of(), false);

    static final String KIND = "rewind";

    /** Offsets in a topic, whose id is empty if unknown. */
    public record Range(String topicId, long startOffset, long endOffset) {}

    /** Returns the rewind of a reset that moves inputs to these offsets. */
    public static Rewind ofInputs(StoppedApplication application, Map<TopicPartition, Long> offsets) {
        Map<TopicPartition, OffsetAndMetadata> committed = application.offsets();
        Map<String, String> ids = new HashMap<>();
        Map<TopicPartition, Range> ranges = new HashMap<>();
        offsets.forEach((partition, start) -> {
            OffsetAndMetadata read = committed.get(partition);
            long end = read == null ? Long.MAX_VALUE : read.offset(); // it may have expired
            if (start < end) {
                ranges.put(
                        partition, new Range(ids.computeIfAbsent(partition.topic(), application::topicId), start, end));
            }
        });
        return new Rewind(
                NO_ENTRY,
                ranges,
                ranges.keySet().stream()
                        .anyMatch(partition -> committed.isEmpty() || committed.containsKey(partition)));
    }

    boolean repeats(Origin origin, boolean isInternal) {
        Range range = ranges.get(origin.partition());
        return range == null
                ? isInternal && repeatsInternal
                : origin.mayBeIn(range.topicId)
                        && origin.offset() >= range.startOffset
                        && origin.offset() < range.endOffset;
    }

    List<Object> toFields() {
        List<Object> fields = new ArrayList<>(List.of(KIND, backTo, repeatsInternal));
        ranges.forEach((partition, range) -> fields.addAll(
                List.of(partition.topic(), partition.partition(), range.topicId, range.startOffset, range.endOffset)));
        return fields;
    }

    static Rewind fromFields(List<String> fields) {
        Map<TopicPartition, Range> ranges = new HashMap<>();
        for (List<String> range : Lists.partition(fields.subList(3, fields.size()), 5)) {
            ranges.put(
                    new TopicPartition(range.get(0), Integer.parseInt(range.get(1))),
                    new Range(range.get(2), Long.parseLong(range.get(3)), Long.parseLong(range.get(4))));
        }
        return new Rewind(Long.parseLong(fields.get(1)), ranges, Boolean.parseBoolean(fields.get(2)));
    }
}
