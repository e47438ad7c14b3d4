package io.streamwright.reset.stopped;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * Where an application's outputs ended at the cut of a savepoint that was taken while it ran. That orders its dead letters.
 *
 * <p>Stored as {@code TOPIC TOPIC_ID OFFSET,OFFSET...} for each topic.
 *
 * @param topics lacks those whose ends are not known
 */
public record OutputEnds(Map<String, Topic> topics) {
    /** The end offsets of a topic's partitions; none if it did not exist. */
    public record Topic(String id, List<Long> offsets) {}

    /** Returns whether a record is known to be behind the cut, given the id that its topic has now. */
    boolean precedes(TopicPartition partition, String topicId, long offset) {
        Topic topic = topics.get(partition.topic());
        return topic != null
                && (!topic.id.equals(topicId) || offset >= Iterables.get(topic.offsets, partition.partition(), 0L));
    }

    List<Object> toFields() {
        List<Object> fields = new ArrayList<>();
        topics.forEach((name, topic) ->
                fields.addAll(List.of(name, topic.id, Joiner.on(',').join(topic.offsets))));
        return fields;
    }

    static OutputEnds fromFields(List<String> fields) {
        Map<String, Topic> topics = new HashMap<>();
        Lists.partition(fields, 3)
                .forEach(topic -> topics.put(
                        topic.get(0),
                        new Topic(
                                topic.get(1),
                                Splitter.on(',')
                                        .omitEmptyStrings()
                                        .splitToStream(topic.get(2))
                                        .map(Long::valueOf)
                                        .toList())));
        return new OutputEnds(topics);
    }
}
