package io.streamwright.log;

import io.streamwright.log.client.GroupParticipant;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** For a test's member, which reads no partitions and never asks for a change. */
public interface PartialParticipant extends GroupParticipant {
    @Override
    default Map<String, Set<TopicPartition>> owners(Map<String, byte[]> members, Map<String, byte[]> assignments) {
        return Map.of();
    }

    @Override
    default boolean wantsRound() {
        return false;
    }

    @Override
    default boolean isUnableToWork() {
        return false;
    }
}
