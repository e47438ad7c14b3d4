package io.streamwright.runtime.topics;

import io.streamwright.log.client.LogAdmin;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A snapshot of the racks of each partition's replicas (KIP-925). */
public record ReplicaRacks(Map<TopicPartition, Set<String>> known)
        implements Function<TopicPartition, Optional<Set<String>>> {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRacks.class);

    /** Looks up the racks. If that fails, the snapshot is empty and tasks are assigned without rack awareness. */
    public static ReplicaRacks of(LogAdmin topics, Collection<TopicPartition> partitions) {
        try {
            return new ReplicaRacks(Map.copyOf(topics.racks(partitions)));
        } catch (KafkaException e) {
            LOG.warn("cannot look up racks, so tasks are assigned without rack awareness: {}", e.toString());
            return new ReplicaRacks(Map.of());
        }
    }

    @Override
    public Optional<Set<String>> apply(TopicPartition partition) {
        return Optional.ofNullable(known.get(partition));
    }
}
