package io.streamwright.transaction.committer;

import io.streamwright.log.client.LogAdmin;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Keeps the offsets of deleted topics out of transactions. A producer would retry them until the transaction times out,
 * and so hold up the other tasks of the bundle.
 *
 * <p>Thread-safe: a race at worst repeats a lookup.
 */
final class DeletedInputs {
    private final LogAdmin topics;
    private final Set<String> deleted = ConcurrentHashMap.newKeySet();

    DeletedInputs(LogAdmin topics) {
        this.topics = topics;
    }

    /** Returns whether the bundle has offsets for a topic that was missing when it was last looked up, and one still is. */
    boolean areStillIn(Bundle bundle) {
        return !deleted.isEmpty()
                && bundle.commits.stream().anyMatch(commit -> errorOf(commit).isPresent())
                && areFoundIn(bundle);
    }

    /** Looks up the bundle's input topics, and returns whether one is missing. */
    boolean areFoundIn(Bundle bundle) {
        Set<String> inputs =
                bundle.offsets().keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
        Set<String> existing = topics.partitionCounts(inputs).keySet();
        deleted.removeAll(existing);
        inputs.removeAll(existing);
        deleted.addAll(inputs);
        return !inputs.isEmpty();
    }

    /** Returns why a commit cannot be sent; empty if none of its inputs is known to be deleted. */
    Optional<RuntimeException> errorOf(TaskCommit commit) {

        return commit.offsets.keySet().stream()
                .filter(input -> deleted.contains(input.topic()))
                .findFirst()
                .map(input -> new UnknownTopicOrPartitionException(
                        "the offset of " + input + " cannot be committed, because the topic does not exist"));
    }
}
