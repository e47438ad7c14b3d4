package io.streamwright.log.embedded.execution;

import io.streamwright.log.embedded.group.FetchOutcome;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Requests a group's committed offsets.
 *
 * @param reply the offsets; partitions without one are omitted
 */
public record FetchOffsets(
        String groupId, Set<TopicPartition> partitions, CompletableFuture<Map<TopicPartition, OffsetAndMetadata>> reply)
        implements RequestWithReply<Map<TopicPartition, OffsetAndMetadata>> {
    public FetchOffsets {
        partitions = Set.copyOf(partitions);
    }

    @Override
    public void execute(ProtocolExecutor log) {
        FetchOutcome outcome = log.state().group(groupId).fetch(partitions);
        KafkaException refused = outcome.error(groupId);
        if (outcome instanceof FetchOutcome.Offsets found) {
            log.groupCommit().reply(this, () -> reply.complete(found.offsets()));
        } else if (refused != null) {
            log.groupCommit().reject(this, refused);
        }
    }
}
