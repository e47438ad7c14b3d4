package io.streamwright.log.embedded.execution;

import io.streamwright.log.TopicSpec;
import io.streamwright.log.embedded.partition.PartitionSnapshot;
import io.streamwright.log.embedded.partition.PartitionState;
import io.streamwright.log.embedded.partition.PartitionUsage;
import io.streamwright.log.embedded.protocol.PartitionId;
import io.streamwright.log.embedded.read.PartitionView;
import io.streamwright.log.embedded.read.PartitionVisibility;
import io.streamwright.log.embedded.storage.PartitionKey;
import io.streamwright.log.embedded.storage.StateTable;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TopicExistsException;
import org.jspecify.annotations.Nullable;

/**
 * Creates a topic.
 *
 * @param spec a legal name, partitions and settings
 * @param reply completes when the topic is durable
 */
public record CreateTopic(TopicSpec spec, CompletableFuture<@Nullable Void> reply)
        implements RequestWithReply<@Nullable Void> {

    @Override
    public void execute(ProtocolExecutor log) {
        if (log.state().topic(spec.name()) != null) {
            log.groupCommit().reject(this, new TopicExistsException("topic " + spec.name() + " exists already"));
            return;
        }
        StoredTopic topic = new StoredTopic(log.state().nextTopicId(), Uuid.randomUuid(), spec, true);
        // A reader of a deleted topic of this name may have committed once more.
        log.state().groups().forEach(group -> log.change(group, group.decideTopicDeleted(spec.name())));
        store(topic, log, this, reply);
    }

    /** Stores a new or changed topic, creates the partitions that it lacks, and publishes it when it is durable. */
    static void store(
            StoredTopic topic, ProtocolExecutor log, LogRequest request, CompletableFuture<@Nullable Void> reply) {
        log.state().put(topic);
        for (PartitionKey key : topic.partitions()) {
            if (log.state().find(key) == null) {
                var state = new PartitionState(new PartitionId(topic.id(), key.partition()), PartitionSnapshot.EMPTY);
                log.state()
                        .add(new HostedPartition(
                                state, new PartitionView(key, PartitionVisibility.EMPTY), PartitionUsage.EMPTY));
            }
        }
        List<PartitionView> views = log.state().partitionsOf(topic).stream()
                .map(HostedPartition::view)
                .toList();
        log.groupCommit().write().put(StateTable.TOPICS, topic.spec().name(), topic.encode());
        log.groupCommit().requireSync();
        log.groupCommit().reply(request, () -> {
            log.topics().add(topic.published(views));
            reply.complete(null);
        });
    }
}
