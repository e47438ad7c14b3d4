package io.streamwright.log.client;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/**
 * The answers that hold for every log without brokers. Its partitions are always available, it skips no marker, and an application has one
 * instance on it. A wrapper that may hold Kafka must implement {@link GroupCommitSupport} itself.
 */
public interface BrokerlessCommits extends GroupCommitSupport {
    @Override
    default CompressorSize compressorSize() {
        return CompressorSize.NONE;
    }

    @Override
    default Map<String, Set<TopicPartition>> settle(Set<String> transactionalIds, WriterOptions like, String groupId) {
        return Map.of();
    }

    @Override
    default void forgetTransactions(Set<String> transactionalIds) {}

    @Override
    default Set<TopicPartition> inDoubt(String transactionalId) {
        return Set.of();
    }

    @Override
    default Set<String> abandonedIds(String applicationId, Set<String> instances) {
        return Set.of();
    }

    @Override
    default Set<String> withOutcome(Set<String> transactionalIds) {
        return Set.of();
    }

    @Override
    default Optional<Runnable> markerSweep(Predicate<String> transactionalIds, Set<String> topics, String groupId) {
        return Optional.empty();
    }
}
