package io.streamwright.log.embedded.execution;

import io.streamwright.log.TopicSpec;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/**
 * Adds partitions to a topic that has fewer than {@code count}.
 *
 * @param reply completes when the change is durable
 */
public record GrowTopic(String name, int count, CompletableFuture<@Nullable Void> reply)
        implements RequestWithReply<@Nullable Void> {
    @Override
    public void execute(ProtocolExecutor log) {
        StoredTopic topic = log.state().topic(name);
        if (topic == null) {
            log.groupCommit().reject(this, new UnknownTopicOrPartitionException("topic " + name + " does not exist"));
            return;
        }
        var spec = new TopicSpec(
                name, Math.max(count, topic.spec().partitions()), topic.spec().config());
        CreateTopic.store(new StoredTopic(topic.id(), topic.uuid(), spec, topic.isConfirmed()), log, this, reply);
    }
}
