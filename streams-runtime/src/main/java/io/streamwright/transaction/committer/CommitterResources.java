package io.streamwright.transaction.committer;

import com.google.common.collect.Sets;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.WriterLoad;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import io.streamwright.transaction.ErrorRules;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.common.TopicPartition;

/**
 * The log, group membership and settings with which an instance's committers work.
 *
 * @param rareTopics those that any task may have written. No load has them, since they rarely exist
 */
public record CommitterResources(
        GroupCommitSupport support,
        LogAdmin topics,
        GroupMembership membership,
        CommitterSettings settings,
        Clock clock,
        Set<String> rareTopics) {
    ErrorRules errors() {
        return settings.errors();
    }

    long nowMs() {
        return clock.monotonicMs();
    }

    /** Returns those of the ids whose last transaction cannot be closed yet; see {@link GroupCommitSupport#settle}. */
    Map<String, Set<TopicPartition>> settle(Set<String> transactionalIds, WriterOptions like) {
        WriterLoad load = like.load();
        var checked = new WriterOptions(
                like.transactionalId(),
                like.transactionTimeout(),
                like.openTimeout(),
                new WriterLoad(
                        load.writers(),
                        Sets.union(load.topics(), rareTopics),
                        load.changelogs(),
                        load.hasDynamicTopics()),
                like.completion());
        return support.settle(transactionalIds, checked, membership.groupId());
    }

    /** Returns those of the partitions that an unsettled id waits for in which no other id could end a transaction either. */
    Set<TopicPartition> unavailable(String transactionalId, Set<TopicPartition> awaited) {
        return Sets.difference(awaited, support.inDoubt(transactionalId)).immutableCopy();
    }

    CommitFailedException droppedOut(TaskId task) {
        return new CommitFailedException(
                "this instance has dropped out of group " + membership.groupId() + " since it opened task " + task);
    }
}
