package io.streamwright.transaction.committer;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** The commits that share one transaction. A task has at most one among them. Immutable. */
class Bundle {
    final List<TaskCommit> commits;

    /** The partitions that it writes and that have stopped acknowledging records. */
    final Set<TopicPartition> stalled;

    Bundle(List<TaskCommit> commits, Set<TopicPartition> stalled) {
        this.commits = List.copyOf(commits);
        this.stalled = Set.copyOf(stalled);
    }

    /** Starts reading the records of the selected partitions. */
    MergedRecords read(Predicate<TopicPartition> selected) {
        return new MergedRecords(
                commits.stream().map(commit -> commit.records.read(selected)).toList());
    }

    /** Returns why one of the commits must never succeed together with just these others; empty if it may. */
    Optional<RuntimeException> obstacleTo(TaskCommit commit) {
        return Optional.empty();
    }

    final Map<TopicPartition, OffsetAndMetadata> offsets() {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (TaskCommit commit : commits) {
            offsets.putAll(commit.offsets);
        }
        return offsets;
    }

    /** Returns the commits that wait for these unacknowledged partitions. If there are none, all wait for the offsets. */
    final List<TaskCommit> waitingFor(Set<TopicPartition> unacknowledged) {
        return commits.stream()
                .filter(commit -> unacknowledged.isEmpty() || commit.writesTo(unacknowledged))
                .toList();
    }

    /** Returns whether it has records for other partitions than these. */
    final boolean writesBeside(Set<TopicPartition> partitions) {
        return !commits.stream().allMatch(commit -> partitions.containsAll(commit.records.partitions));
    }

    /** Returns the largest number of stalled transactions that one of its commits has been in. */
    final int stalls() {
        return commits.stream().mapToInt(TaskCommit::stalls).max().orElse(0);
    }

    @Override
    public String toString() {
        return commits.size() == 1 ? "task " + commits.getFirst().task : commits.size() + " tasks";
    }
}
