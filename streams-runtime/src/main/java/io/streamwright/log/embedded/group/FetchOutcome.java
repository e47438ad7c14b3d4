package io.streamwright.log.embedded.group;

import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnstableOffsetCommitException;
import org.jspecify.annotations.Nullable;

/** A group's response to a request for its committed offsets. */
public sealed interface FetchOutcome {

    /** Returns the exception that a Kafka client would throw; null for a success. */
    default @Nullable KafkaException error(String groupId) {
        return null;
    }

    /**
     * The committed offsets.
     *
     * @param offsets by partition; those without one are left out
     */
    record Offsets(Map<TopicPartition, OffsetAndMetadata> offsets) implements FetchOutcome {
        public Offsets {
            offsets = Map.copyOf(offsets);
        }
    }

    /** These requested partitions have offsets in a pending transaction: retry after it ends. */
    record Unstable(Set<TopicPartition> partitions) implements FetchOutcome {
        public Unstable {
            partitions = Set.copyOf(partitions);
        }

        @Override
        public KafkaException error(String groupId) {
            return new UnstableOffsetCommitException("offsets of group " + groupId + " for " + partitions
                    + " depend on a transaction that is not decided yet: try again");
        }
    }
}
