package io.streamwright.log.embedded.execution;

import com.google.common.collect.Sets;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.embedded.topic.TopicSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/**
 * Changes a topic's settings.
 *
 * @param confirm whether to start enforcing cleanup settings that were stored by a release that ignored them
 * @param reply completes when the change is durable; the old settings delete nothing after that
 */
public record AlterTopic(
        String name,
        Map<String, String> set,
        Set<String> remove,
        boolean confirm,
        CompletableFuture<@Nullable Void> reply)
        implements RequestWithReply<@Nullable Void> {
    public AlterTopic {
        set = Map.copyOf(set);
        remove = Set.copyOf(remove);
    }

    @Override
    public void execute(ProtocolExecutor log) {
        StoredTopic topic = log.state().topic(name);
        if (topic == null) {
            log.groupCommit().reject(this, new UnknownTopicOrPartitionException("topic " + name + " does not exist"));
            return;
        }
        Map<String, String> config = new HashMap<>(topic.spec().config());
        config.keySet().removeAll(remove);
        config.putAll(set);
        TopicSpec spec = new TopicSpec(name, topic.spec().partitions(), config);
        try {
            TopicSettings.checkNames(
                    name,
                    Sets.difference(
                            Sets.union(set.keySet(), remove),
                            topic.spec().config().keySet()));
            TopicSettings.parse(spec);
        } catch (InvalidConfigurationException invalid) {
            log.groupCommit().reject(this, invalid);
            return;
        }
        StoredTopic altered = new StoredTopic(topic.id(), topic.uuid(), spec, topic.isConfirmed() || confirm);
        CreateTopic.store(altered, log, this, reply);
    }
}
