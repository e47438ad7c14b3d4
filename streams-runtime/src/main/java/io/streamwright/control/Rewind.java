package io.streamwright.control;

import com.google.common.collect.ImmutableMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * The work that a restore or reset undoes.
 *
 * @param backTo the position among the {@link Events} from which all work is undone; {@link #NO_ENTRY} if there is none
 * @param ranges the records that are read again although they were read before that position
 * @param repeatsInternal whether that also holds for all records of the internal partitions that have no range
 */
public record Rewind(long backTo, Map<TopicPartition, Range> ranges, boolean repeatsInternal) implements Event {
    public static final long NO_ENTRY = Long.MAX_VALUE;

    /** Precedes even the work from before the first entry. */
    public static final long BEFORE_ALL = -1;

    /** That of a rescale, after which only the offsets of internal topics start over. */
    public static final Rewind NOTHING = new Rewind(NO_ENTRY, Map.of(), false);

    public Rewind {
        ranges = ImmutableMap.copyOf(ranges);
    }

    /** Offsets in a topic, whose id is empty if unknown. */
    public record Range(String topicId, long startOffset, long endOffset) {}

    public boolean repeats(Origin origin, boolean isInternal) {
        Range range = ranges.get(origin.partition());
        return range == null
                ? isInternal && repeatsInternal
                : origin.mayBeIn(range.topicId)
                        && origin.offset() >= range.startOffset
                        && origin.offset() < range.endOffset;
    }

    /** Returns whether records of a topic can be read again that were there before a position. */
    boolean mayRepeat(String topic, long position) {
        return backTo < position
                || ranges.keySet().stream()
                        .anyMatch(partition -> partition.topic().equals(topic));
    }
}
