package io.streamwright.control;

import java.util.List;

/**
 * An input that has got more partitions, so that its older records are no longer in the partitions of their keys.
 *
 * @param topicId empty if unknown
 * @param formerCount it has grown only if it has more partitions now, since a rescale notes this beforehand
 * @param isHashed whether its keys are known to follow the default partitioner
 * @param endOffsets by partition, an offset behind all of the older records
 */
public record GrownInput(String topic, String topicId, int formerCount, boolean isHashed, List<Long> endOffsets)
        implements Event {

    public GrownInput {
        endOffsets = List.copyOf(endOffsets);
    }
}
