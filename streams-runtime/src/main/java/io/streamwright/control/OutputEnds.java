package io.streamwright.control;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Where an application's outputs ended at the cut of a savepoint that was taken while it ran. That orders its dead letters. It also has
 * where the topics of its global tables ended before that, which tells a shadow whether they have changed.
 *
 * @param topics lacks those whose ends are not known
 */
public record OutputEnds(Map<String, Topic> topics) {
    /** The end offsets of a topic's partitions; none if it did not exist. */
    public record Topic(String id, List<Long> offsets) {}

    /** Returns whether a record is known to be behind the cut, given the id that its topic has now; empty if unknown. */
    public boolean precedes(TopicPartition partition, String topicId, long offset) {
        Topic topic = topics.get(partition.topic());
        return topic != null
                && (!Origin.mayBeSame(topic.id, topicId)
                        || offset >= Iterables.get(topic.offsets, partition.partition(), 0L));
    }

    public OutputEnds without(Set<String> omitted) {
        return new OutputEnds(Maps.filterKeys(topics, topic -> !omitted.contains(topic)));
    }
}
