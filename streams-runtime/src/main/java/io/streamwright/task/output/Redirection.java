package io.streamwright.task.output;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;

/**
 * Sends the output of a shadow's tasks to its copies. Immutable.
 *
 * <p>It lies below {@link Output}, so it covers every record of a task, whichever code has chosen the topic. Serializers,
 * partitioners and handlers lie above it, and see only the declared names.
 *
 * @param internalTopics the only topics that are written under their own names. A prefix would not do, since an output may have it
 */
public record Redirection(Set<String> internalTopics, UnaryOperator<String> copyOf) {
    public Redirection {
        internalTopics = Set.copyOf(internalTopics);
    }

    public String destinationOf(String topic) {
        return internalTopics.contains(topic) ? topic : copyOf.apply(topic);
    }

    /** Returns a view of one task's transaction that takes the declared names. */
    public TransactionOutput.Appending before(TransactionOutput.Appending transaction) {
        Map<TopicPartition, TopicPartition> destinations = new HashMap<>();
        return (partition, timestamp, key, value, headers) -> transaction.append(
                destinations.computeIfAbsent(
                        partition,
                        declared -> new TopicPartition(destinationOf(declared.topic()), declared.partition())),
                timestamp,
                key,
                value,
                headers);
    }
}
