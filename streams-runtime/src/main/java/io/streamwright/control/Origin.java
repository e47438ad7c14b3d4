package io.streamwright.control;

import io.streamwright.log.client.SubstituteId;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Where and when a record failed.
 *
 * @param topicId empty if unknown
 * @param history its position among the {@link Events}
 */
public record Origin(TopicPartition partition, long offset, String topicId, long history) {

    /** Returns false if the record is known to be from another topic of the same name. */
    public boolean mayBeIn(String otherTopicId) {
        return topicId.isEmpty()
                || otherTopicId.isEmpty()
                || SubstituteId.isSubstitute(topicId)
                || topicId.equals(otherTopicId);
    }

    /** Returns a topic id as text, which is empty for a log without ids. */
    public static String textOf(Uuid topicId) {
        return topicId.equals(Uuid.ZERO_UUID) ? "" : topicId.toString();
    }

    /** Compares two results of {@link #textOf}. */
    public static boolean mayBeSame(String topicId, String other) {
        return topicId.isEmpty() || other.isEmpty() || topicId.equals(other);
    }
}
