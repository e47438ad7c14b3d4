package io.streamwright.log.embedded.execution;

import com.google.common.collect.Sets;
import com.google.common.primitives.Ints;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.embedded.execution.Call.Operation;
import io.streamwright.log.embedded.partition.PartitionSnapshot;
import io.streamwright.log.embedded.partition.PartitionState;
import io.streamwright.log.embedded.partition.PartitionUsage;
import io.streamwright.log.embedded.protocol.PartitionId;
import io.streamwright.log.embedded.read.PartitionView;
import io.streamwright.log.embedded.read.PartitionVisibility;
import io.streamwright.log.embedded.storage.PartitionKey;
import io.streamwright.log.embedded.storage.StateTable;
import io.streamwright.log.embedded.storage.StorageWrite;
import io.streamwright.log.embedded.topic.TopicSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/** The operations that create, change and delete topics. Each responds when its change is durable. */
public final class TopicOperations {
    /**
     * The key in {@link StateTable#PARTITIONS} under which the next unused topic id is stored, so that ids of deleted
     * topics are not reused.
     */
    static final String NEXT_TOPIC_ID = "next-topic-id";

    private TopicOperations() {}

    /** Creates a topic with a legal name, partitions and settings. */
    public static Operation<@Nullable Void> create(TopicSpec spec) {
        return (ProtocolExecutor log, Call<@Nullable Void> call) -> {
            if (log.state().topic(spec.name()) != null) {
                call.reject(log, new TopicExistsException("topic " + spec.name() + " exists already"));
                return;
            }
            StoredTopic topic = new StoredTopic(log.state().nextTopicId(), Uuid.randomUuid(), spec, true);
            // A reader of a deleted topic of this name may have committed once more.
            log.state().groups().forEach(group -> log.change(group, group.decideTopicDeleted(spec.name())));
            store(topic, log, call);
        };
    }

    /** Adds partitions to a topic that has fewer than {@code count}. */
    public static Operation<@Nullable Void> grow(String name, int count) {
        return onExisting(name, (topic, log, call) -> {
            TopicSpec before = topic.spec();
            var spec = new TopicSpec(name, Math.max(count, before.partitions()), before.config());
            store(new StoredTopic(topic.id(), topic.uuid(), spec, topic.isConfirmed()), log, call);
        });
    }

    /**
     * Changes a topic's settings. The old settings delete nothing after the response.
     *
     * @param confirm whether to start enforcing cleanup settings that are stored but unconfirmed
     */
    public static Operation<@Nullable Void> alter(
            String name, Map<String, String> set, Set<String> remove, boolean confirm) {
        Map<String, String> added = Map.copyOf(set);
        Set<String> removed = Set.copyOf(remove);
        return onExisting(name, (topic, log, call) -> {
            TopicSpec before = topic.spec();
            Map<String, String> config = new HashMap<>(before.config());
            config.keySet().removeAll(removed);
            config.putAll(added);
            TopicSpec spec = new TopicSpec(name, before.partitions(), config);
            try {
                Set<String> changed = Sets.union(added.keySet(), removed);
                TopicSettings.checkNames(
                        name, Sets.difference(changed, before.config().keySet()));
                TopicSettings.parse(spec);
            } catch (InvalidConfigurationException invalid) {
                call.reject(log, invalid);
                return;
            }
            store(new StoredTopic(topic.id(), topic.uuid(), spec, topic.isConfirmed() || confirm), log, call);
        });
    }

    /** Stores a new or changed topic, creates the partitions that it lacks, and publishes it when it is durable. */
    private static void store(StoredTopic topic, ProtocolExecutor log, Call<@Nullable Void> call) {
        LogState state = log.state();
        state.put(topic);
        for (PartitionKey key : topic.partitions()) {
            if (state.find(key) == null) {
                var empty = new PartitionState(new PartitionId(topic.id(), key.partition()), PartitionSnapshot.EMPTY);
                state.add(new HostedPartition(
                        empty, new PartitionView(key, PartitionVisibility.EMPTY), PartitionUsage.EMPTY));
            }
        }
        List<PartitionView> views =
                state.partitionsOf(topic).stream().map(HostedPartition::view).toList();
        log.groupCommit().write().put(StateTable.TOPICS, topic.spec().name(), topic.encode());
        whenDurable(log, call, () -> log.topics().add(topic.published(views)));
    }

    /** Deletes a topic with its records and committed offsets, in one write. Open transactions continue without it. */
    public static Operation<@Nullable Void> delete(String name) {
        return onExisting(name, (topic, log, call) -> {
            LogState state = log.state();
            log.groupCommit().flush(); // batches and snapshots of this iteration would outlive the deletion
            StorageWrite write = log.groupCommit().write();
            for (HostedPartition partition : state.partitionsOf(topic)) {
                PartitionKey key = partition.key();
                log.coordinate(
                        state.coordinator().decideDeleted(partition.state().id(), log.nowMs()));
                partition.view().setDeleted(true);
                write.dropBatches(key, 0, Long.MAX_VALUE, partition.usage().sizeBytes());
                write.remove(StateTable.PARTITIONS, key.snapshotKey());
                write.remove(StateTable.PARTITIONS, key.usageKey());
            }
            state.groups().forEach(group -> log.change(group, group.decideTopicDeleted(name)));
            state.remove(topic);
            write.remove(StateTable.TOPICS, name);
            write.put(StateTable.PARTITIONS, NEXT_TOPIC_ID, Ints.toByteArray(state.nextTopicId()));
            whenDurable(log, call, () -> log.topics().remove(log.topics().existing(name)));
        });
    }

    /** Advances the log start offsets of partitions. It succeeds when the earlier records are no longer readable. */
    public static Operation<@Nullable Void> trim(Map<PartitionKey, Long> startOffsets) {
        Map<PartitionKey, Long> offsets = Map.copyOf(startOffsets);
        return (ProtocolExecutor log, Call<@Nullable Void> call) -> {
            List<HostedPartition> trimmed = new ArrayList<>();
            offsets.forEach((key, offset) -> {
                HostedPartition partition = log.state().find(key);
                if (partition != null) {
                    log.change(partition, partition.state().decideTrim(offset), null);
                    trimmed.add(partition);
                }
            });
            log.groupCommit().flush();
            trimmed.forEach(partition -> log.groupCommit().dropTrimmed(partition, OptionalLong.empty()));
            call.succeed(log, null);
        };
    }

    private static void whenDurable(ProtocolExecutor log, Call<@Nullable Void> call, Runnable publish) {
        log.groupCommit().requireSync();
        log.groupCommit().reply(call, () -> {
            publish.run();
            call.reply().complete(null);
        });
    }

    private static Operation<@Nullable Void> onExisting(String name, TopicChange change) {
        return (ProtocolExecutor log, Call<@Nullable Void> call) -> {
            StoredTopic topic = log.state().topic(name);
            if (topic == null) {
                call.reject(log, new UnknownTopicOrPartitionException("topic " + name + " does not exist"));
            } else {
                change.apply(topic, log, call);
            }
        };
    }

    private interface TopicChange {
        void apply(StoredTopic topic, ProtocolExecutor log, Call<@Nullable Void> call);
    }
}
