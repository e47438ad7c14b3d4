package io.streamwright.task.input;

import com.google.common.collect.Maps;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/**
 * How far tasks may read. Records beyond a limit are fetched as usual, and stay hidden in their {@link InputQueue}.
 *
 * <p>A limited partition without an end stops where it is, and records that must come after its unread ones wait. One with an end is
 * read up to there, and then holds no other record back. Event time waits for the unread records in both cases.
 *
 * @param isLimited tests the name of a topic
 * @param endOffsets that of a topic which is not limited says that its earlier records derive from input below the ends
 * @param intermediate the topics that the application writes itself. Their ends will rise, so their unread records are waited for
 * @param areFinal whether the other ends will not rise, so that no record need wait for those beyond them
 */
public record InputLimits(
        Predicate<String> isLimited, Map<TopicPartition, Long> endOffsets, Set<String> intermediate, boolean areFinal) {
    public static final long NO_END = Long.MAX_VALUE;
    public static final InputLimits NONE = new InputLimits(_ -> false, Map.of(), Set.of(), false);

    public InputLimits {
        endOffsets = Map.copyOf(endOffsets);
    }

    /** Returns the first offset that may not be read. */
    long limitOf(TopicPartition partition) {
        return isLimited.test(partition.topic()) ? endOffsets.getOrDefault(partition, 0L) : NO_END;
    }

    /** Returns the first offset for which no other record waits. */
    public long endOf(TopicPartition partition) {
        return isLimited.test(partition.topic()) && !intermediate.contains(partition.topic())
                ? endOffsets.getOrDefault(partition, NO_END)
                : NO_END;
    }

    /**
     * Returns whether a readable record may overtake those beyond the {@linkplain #endOf ends} of other inputs. A shadow can get a
     * repartitioned record before its original does, which may yet read further rows first.
     */
    boolean isBelowEnds(TopicPartition partition, long offset) {
        return areFinal || offset < endOffsets.getOrDefault(partition, 0L);
    }

    /** Returns these limits, lowered to those of {@code outer}. */
    public InputLimits within(InputLimits outer) {
        return new InputLimits(
                isLimited.or(outer.isLimited),
                Maps.transformEntries(endOffsets, (partition, end) -> Math.min(end, outer.limitOf(partition))),
                intermediate,
                areFinal);
    }
}
