package io.streamwright.log.embedded.protocol;

/**
 * Identifies a partition permanently.
 *
 * @param topicId assigned at creation and never reused, even for a recreated topic
 */
public record PartitionId(int topicId, int partition) implements Participant {
    public PartitionId {
        if (topicId < 0 || partition < 0) {
            throw new IllegalArgumentException("negative partition: topicId=" + topicId + " partition=" + partition);
        }
    }
}
