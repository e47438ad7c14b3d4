package io.streamwright.log.client;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The answers that hold for a member that shares its group with no other, and whose group has one coordinator for good. A wrapper that may
 * hold a member of a Kafka group must implement {@link GroupMembership} itself.
 */
public interface SoleMembership extends GroupMembership {
    @Override
    default int memberSince() {
        return 0; // a sole member is fenced for good by a later one
    }

    @Override
    default Optional<String> instanceId() {
        return Optional.empty();
    }

    @Override
    default Optional<Peers> peers() {
        return Optional.empty();
    }

    @Override
    default void requestRound() {
        // a member that shares no work has nothing to rebalance
    }

    @Override
    default Optional<Runnable> delayRebalance() {
        return Optional.of(() -> {});
    }

    @Override
    default void confirm(int usedGeneration) {
        // a sole member has no other owner to fence: a later member would have fenced this one
    }

    @Override
    default void confirmOffsets(Set<TopicPartition> partitions, Map<TopicPartition, OffsetAndMetadata> read) {
        // a log with one coordinator has no older offsets
    }

    @Override
    default void suspend() {
        close();
    }
}
