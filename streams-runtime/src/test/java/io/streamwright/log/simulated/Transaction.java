package io.streamwright.log.simulated;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** One transaction, as the brokers have received it. */
public final class Transaction {
    final String id;
    final Set<Partition> partitions = new LinkedHashSet<>();
    final Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();

    private final SimulatedClient client;

    Outcome outcome = Outcome.UNDECIDED;

    /** Null without offsets. */
    String groupId;

    /** What a coordinator has decided for a transaction, or a marker for a record. */
    public enum Outcome {
        UNDECIDED,
        COMMITTED,
        ABORTED
    }

    Transaction(String id, SimulatedClient client) {
        this.id = id;
        this.client = client;
    }

    public SimulatedClient client() {
        return client;
    }

    public List<TopicPartition> partitions() {
        return partitions.stream().map(Partition::name).toList();
    }

    public Map<TopicPartition, OffsetAndMetadata> offsets() {
        return Map.copyOf(offsets);
    }

    public boolean hasOffsetsOf(String group) {
        return group.equals(groupId);
    }

    @Override
    public String toString() {
        return "a transaction of " + id;
    }
}
