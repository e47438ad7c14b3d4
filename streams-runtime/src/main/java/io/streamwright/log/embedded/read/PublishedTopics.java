package io.streamwright.log.embedded.read;

import io.streamwright.log.TopicSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * The topics that exist, with a view of each of their partitions.
 *
 * <p>Thread-safe: the log's loop adds and removes whole topics, anybody reads.
 */
public final class PublishedTopics {
    private final String location;
    private final Map<String, PublishedTopic> topics = new ConcurrentHashMap<>();

    /** Creates an empty registry; {@code location} names the log in error messages. */
    public PublishedTopics(String location) {
        this.location = location;
    }

    /** Makes a topic visible to clients, replacing any of the same name. Called only by the log's event loop. */
    public void add(PublishedTopic topic) {
        topics.put(topic.spec().name(), topic);
    }

    /** Removes a topic, so that its readers fail on their next fetch. Called only by the log's event loop. */
    public void remove(PublishedTopic topic) {
        topics.remove(topic.spec().name());
        topic.views().forEach(view -> view.setDeleted(true));
    }

    public List<PublishedTopic> all() {
        return List.copyOf(topics.values());
    }

    public Optional<PublishedTopic> find(String name) {
        return Optional.ofNullable(topics.get(name));
    }

    public Set<String> names() {
        return Set.copyOf(topics.keySet());
    }

    /** Returns the topic's description; empty if there is no such topic. */
    public Optional<TopicSpec> describe(String topic) {
        return find(topic).map(PublishedTopic::spec);
    }

    /**
     * Returns the view of a partition.
     *
     * @throws UnknownTopicOrPartitionException if it does not exist; says whether the topic does
     */
    public PartitionView view(TopicPartition partition) {
        PublishedTopic topic = existing(partition.topic());
        if (partition.partition() < 0 || partition.partition() >= topic.views().size()) {
            throw new UnknownTopicOrPartitionException("no partition " + partition + " in the log in " + location
                    + ": the topic has " + topic.views().size() + " partitions, numbered from 0");
        }
        return topic.views().get(partition.partition());
    }

    /**
     * Returns a topic.
     *
     * @throws UnknownTopicOrPartitionException if it does not exist
     */
    public PublishedTopic existing(String name) {
        PublishedTopic topic = topics.get(name);
        if (topic == null) {
            throw new UnknownTopicOrPartitionException(
                    "no topic " + name + " in the log in " + location + ": create it before it is read or written");
        }
        return topic;
    }
}
