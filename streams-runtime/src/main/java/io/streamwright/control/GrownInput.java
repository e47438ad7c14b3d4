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
    static final String KIND = "grown";

    public GrownInput {
        endOffsets = List.copyOf(endOffsets);
    }

    @Override
    public String value() {
        return Fields.join(KIND, topic, topicId, formerCount, isHashed) + Fields.each(endOffsets, Object::toString);
    }

    static GrownInput decode(Fields fields) {
        return new GrownInput(
                fields.text(1),
                fields.text(2),
                fields.integer(3),
                fields.flag(4),
                fields.from(5).stream().map(Long::valueOf).toList());
    }
}
