package io.streamwright.log.embedded.execution;

import com.google.common.primitives.Ints;
import io.streamwright.log.embedded.storage.StateTable;
import io.streamwright.log.embedded.storage.StorageWrite;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a topic with its records and committed offsets, in one write. Open transactions continue without it.
 *
 * @param reply completes when the deletion is durable
 */
public record DeleteTopic(String name, CompletableFuture<@Nullable Void> reply)
        implements RequestWithReply<@Nullable Void> {
    /**
     * The key in {@link StateTable#PARTITIONS} under which the next unused topic id is stored, so that ids of deleted
     * topics are not reused.
     */
    static final String NEXT_TOPIC_ID = "next-topic-id";

    @Override
    public void execute(ProtocolExecutor log) {
        StoredTopic topic = log.state().topic(name);
        if (topic == null) {
            log.groupCommit().reject(this, new UnknownTopicOrPartitionException("topic " + name + " does not exist"));
            return;
        }
        log.groupCommit().flush(); // batches and snapshots of this iteration would outlive the deletion
        StorageWrite write = log.groupCommit().write();
        for (HostedPartition partition : log.state().partitionsOf(topic)) {
            log.coordinate(
                    log.state().coordinator().decideDeleted(partition.state().id(), log.nowMs()));
            partition.view().setDeleted(true);
            write.dropBatches(
                    partition.key(), 0, Long.MAX_VALUE, partition.usage().sizeBytes());
            write.remove(StateTable.PARTITIONS, partition.key().snapshotKey());
            write.remove(StateTable.PARTITIONS, partition.key().usageKey());
        }
        log.state().groups().forEach(group -> log.change(group, group.decideTopicDeleted(name)));
        log.state().remove(topic);
        write.remove(StateTable.TOPICS, name);
        write.put(
                StateTable.PARTITIONS,
                NEXT_TOPIC_ID,
                Ints.toByteArray(log.state().nextTopicId()));
        log.groupCommit().requireSync();
        log.groupCommit().reply(this, () -> {
            log.topics().remove(log.topics().existing(name));
            reply.complete(null);
        });
    }
}
