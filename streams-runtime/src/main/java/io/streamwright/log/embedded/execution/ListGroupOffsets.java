package io.streamwright.log.embedded.execution;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Requests the committed offsets of all groups that have any, regardless of pending transactions.
 *
 * @param reply the offsets by group id
 */
public record ListGroupOffsets(CompletableFuture<Map<String, Map<TopicPartition, OffsetAndMetadata>>> reply)
        implements LogRequest {
    @Override
    public void execute(ProtocolExecutor log) {
        Map<String, Map<TopicPartition, OffsetAndMetadata>> offsets = new HashMap<>();
        log.state().groups().forEach(group -> offsets.put(group.id().name(), Map.copyOf(group.committed())));
        offsets.values().removeIf(Map::isEmpty);
        log.groupCommit().reply(this, () -> reply.complete(offsets));
    }

    @Override
    public void fail(KafkaException failure) {
        reply.completeExceptionally(failure);
    }
}
