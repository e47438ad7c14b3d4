package io.streamwright.log.kafka;

import java.util.Collection;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.common.TopicPartition;

/** Keeps a group member's consumer from fetching its partitions, which the workers read with their own consumers. */
record UnreadPartitions(Consumer<?, ?> consumer) implements ConsumerRebalanceListener {
    /** Without a position, even a paused consumer looks up committed offsets, and fails if there are none. */
    private static final long UNUSED_POSITION = Long.MAX_VALUE;

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        consumer.pause(partitions);
        partitions.forEach(partition -> consumer.seek(partition, UNUSED_POSITION));
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        // Tasks keep running during a rebalance, and commit their offsets themselves.
    }
}
