package io.streamwright.transaction.committer;

import io.streamwright.log.TransactionalWriter;
import io.streamwright.transaction.Offer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The commits that share one transaction. A task has at most one among them.
 *
 * @param stalled the partitions that it writes and that have stopped acknowledging records
 */
record CommitGroup(List<PendingCommit> commits, Set<TopicPartition> stalled) {
    CommitGroup {
        commits = List.copyOf(commits);
        stalled = Set.copyOf(stalled);
    }

    /** Appends the records of the selected partitions to a writer's transaction, and returns their number. */
    long writeTo(TransactionalWriter writer, Predicate<TopicPartition> selected) {
        Map<Offer, Integer> taken = new HashMap<>();
        commits.forEach(pending -> taken.putAll(pending.commit().taken()));
        return RecordBuffer.writeTo(
                commits.stream().map(pending -> pending.commit().records()).toList(), taken, writer, selected);
    }

    /** Returns the commits that have taken records from a commit outside this group, and so must never succeed. */
    Set<PendingCommit> withoutTheirWriters() {
        Set<Offer> offers = new HashSet<>();
        commits.forEach(pending -> offers.addAll(pending.commit().records().offers()));
        return commits.stream()
                .filter(pending -> !offers.containsAll(pending.commit().taken().keySet()))
                .collect(Collectors.toSet());
    }

    Map<TopicPartition, OffsetAndMetadata> offsets() {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        commits.forEach(pending -> offsets.putAll(pending.commit().offsets()));
        return offsets;
    }

    /** Returns the commits that wait for these unacknowledged partitions. If there are none, all wait for the offsets. */
    List<PendingCommit> waitingFor(Set<TopicPartition> unacknowledged) {
        return commits.stream()
                .filter(pending -> unacknowledged.isEmpty() || pending.commit().writesTo(unacknowledged))
                .toList();
    }

    /** Returns whether it has records for other partitions than these. */
    boolean writesBeside(Set<TopicPartition> partitions) {
        return !commits.stream()
                .allMatch(pending ->
                        partitions.containsAll(pending.commit().records().partitions()));
    }

    /** Returns the largest number of stalled transactions that one of its commits has been in. */
    int stalls() {
        return commits.stream().mapToInt(PendingCommit::stalls).max().orElse(0);
    }

    @Override
    public String toString() {
        return commits.size() == 1 ? "task " + commits.get(0).commit().task() : commits.size() + " tasks";
    }
}
