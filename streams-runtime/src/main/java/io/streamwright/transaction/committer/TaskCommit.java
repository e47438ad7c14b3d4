package io.streamwright.transaction.committer;

import io.streamwright.log.CommitResult;
import io.streamwright.processor.TaskId;
import io.streamwright.transaction.Offer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The sealed work of one transaction of a task. It can be sent again until a transaction with it has committed.
 *
 * @param offsets the task's input offsets, even if they have not changed: they make the group fence a former owner, and
 *     the next owner wait for the outcome (KIP-447)
 * @param taken how many records of other commits' offers the task has processed
 * @param memberSince the value of {@link GroupMembership#memberSince} under which the task was opened
 */
record TaskCommit(
        TaskId task,
        RecordBuffer records,
        Map<TopicPartition, OffsetAndMetadata> offsets,
        Map<Offer, Integer> taken,
        int memberSince) {
    TaskCommit {
        if (offsets.isEmpty()) {
            throw new IllegalArgumentException("the commit of task " + task + " has no offsets, so nothing fences it");
        }
        offsets = Map.copyOf(offsets);
    }

    boolean writesTo(Set<TopicPartition> partitions) {
        return !partitions.isEmpty() && records.partitions().stream().anyMatch(partitions::contains);
    }

    /** Returns this task's part of the result of a transaction. */
    CommitResult partOf(CommitResult all) {
        Map<TopicPartition, Long> own = new HashMap<>();
        for (TopicPartition partition : records.partitions()) {
            Long nextOffset = all.nextOffsets().get(partition);
            if (nextOffset != null) {
                own.put(partition, nextOffset);
            }
        }
        return new CommitResult(own);
    }
}
