package io.streamwright.runtime.deployment;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.topology.StoreRole;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds out whether a store's input was processed while the topology lacked the store. The record of an orphaned store notes
 * the sum of its inputs' committed offsets.
 *
 * @param before the recorded stores
 */
record MissedInput(Supplier<Map<TopicPartition, OffsetAndMetadata>> committed, Map<String, StoreRecord> before) {
    private static final String STOPPED_AT = "stopped.at";

    StoreRecord orphan(StoreRecord store) {
        return store.isOrphaned() ? store : store.orphaned().noting(Map.of(STOPPED_AT, positionOf(store)));
    }

    /** Returns why an orphaned store cannot return as it is, with a remedy; empty if it can. */
    Optional<String> conflict(String name, StoreRecord orphan, StoreRecord now) {
        return now.hasOwnChangelog() && outdates(name, orphan)
                ? Optional.of(
                        "it is used again, but lacks the records that were processed without it. Rename it to start anew, or restore a savepoint from before it was removed")
                : Optional.empty();
    }

    /** Records that only wait in a store do not become outdated. */
    private boolean outdates(String name, StoreRecord orphan) {
        if (RecordedKinds.of(name, orphan, List.of()).pendingWork().isPresent()
                || orphan.shape().equals(StoreRole.WITH_DUPLICATES)) {
            return false;
        }
        String stoppedAt = orphan.notes().get(STOPPED_AT);
        return stoppedAt == null // an earlier release has left it out
                ? before.values().stream()
                        .anyMatch(other ->
                                !other.isOrphaned() && !Collections.disjoint(other.sources(), orphan.sources()))
                : !stoppedAt.equals(positionOf(orphan));
    }

    private String positionOf(StoreRecord store) {
        Set<String> topics = Sets.union(store.sources(), store.inputs().keySet());
        return Long.toString(Maps.filterKeys(committed.get(), input -> topics.contains(input.topic())).values().stream()
                .mapToLong(OffsetAndMetadata::offset)
                .sum());
    }
}
