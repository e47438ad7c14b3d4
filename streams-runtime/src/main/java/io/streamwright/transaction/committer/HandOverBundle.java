package io.streamwright.transaction.committer;

import io.streamwright.transaction.Offer;
import io.streamwright.transaction.RewindException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/**
 * A bundle whose commits hand records over.
 *
 * <p><b>Invariant: a commit that has taken records from an {@link Offer} shares its transaction with the commit that
 * offered them,</b> and only such a transaction leaves them out.
 */
final class HandOverBundle extends Bundle {
    private final Set<Offer> offers = new HashSet<>();
    private final Map<Offer, Integer> taken = new HashMap<>();

    HandOverBundle(List<TaskCommit> commits, Set<TopicPartition> stalled) {
        super(commits, stalled);
        for (TaskCommit commit : commits) {
            offers.addAll(OfferingBuffer.of(commit).offers());
            taken.putAll(OfferingBuffer.of(commit).taken());
        }
    }

    @Override
    MergedRecords read(Predicate<TopicPartition> selected) {
        return new MergedRecords(commits.stream()
                .map(commit -> OfferingBuffer.of(commit).readWithout(taken, selected))
                .toList());
    }

    @Override
    Optional<RuntimeException> obstacleTo(TaskCommit commit) {
        return offers.containsAll(OfferingBuffer.of(commit).taken().keySet())
                ? Optional.empty()
                : Optional.of(new RewindException(
                        "it was handed records whose writer does not commit in the same transaction"));
    }
}
