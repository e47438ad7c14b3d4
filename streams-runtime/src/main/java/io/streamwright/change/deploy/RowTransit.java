package io.streamwright.change.deploy;

import io.streamwright.change.fill.LookupWait;
import io.streamwright.control.RecordedFill;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.UnlistedTopics;
import io.streamwright.topology.Tables;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * Follows the rows of a fill through their topics, and ends the {@link LookupWait} when they are applied. The record of the fill
 * stays until then if it has {@linkplain RecordedFill#racing racing} targets, since an instance that starts meanwhile must know those.
 *
 * <p>Once all rows are sent, each round notes the ends of the carriers and waits until they are committed, which takes every row at
 * least one topic further. The number of rounds is limited, because another instance may already have let new input in.
 *
 * <p>Used by one check of the {@link FillEnd} at a time.
 */
final class RowTransit {
    /** A subscription whose response is stale passes its topics once more. */
    private static final int ROUNDS_PER_CARRIER = 2;

    private final RecordedFill recorded;
    private final LookupWait lookups;
    private final Rounds ofLookups;

    /** These come second, because the wait of the lookups can hold their carriers back. */
    private final Rounds ofRacing;

    RowTransit(RecordedFill recorded, LookupWait lookups, Tables tables, String applicationId) {
        this.recorded = recorded;
        this.lookups = lookups;
        this.ofLookups = new Rounds(lookups.carriers());
        this.ofRacing = new Rounds(recorded.racing().stream()
                .flatMap(store -> LookupWait.carriersOf(store, tables, recorded.racing()).stream())
                .map(topic -> topic.resolve(applicationId))
                .collect(Collectors.toSet()));
    }

    RecordedFill recorded() {
        return recorded;
    }

    /** Takes offsets that were just read, and returns whether nothing waits for the rows any more. */
    boolean advance(FillOffsets offsets, Set<String> existing, LogAdmin topics) {
        if (!offsets.areRowsSent(recorded, existing) || !ofLookups.advance(offsets, topics)) {
            return false;
        }
        lookups.end();
        return ofRacing.advance(offsets, topics);
    }

    /** The passage of rows through some carriers. */
    private static final class Rounds {
        private final Set<String> carriers;

        private Map<TopicPartition, Long> ends = Map.of();
        private int roundsToBegin;
        private boolean isOver;

        Rounds(Set<String> carriers) {
            this.carriers = carriers;
            this.roundsToBegin = ROUNDS_PER_CARRIER * carriers.size();
            this.isOver = carriers.isEmpty();
        }

        /** Returns whether the rows have passed. */
        boolean advance(FillOffsets offsets, LogAdmin topics) {
            if (isOver) {
                return true;
            }
            Map<String, Integer> counts = topics.partitionCounts(carriers);
            if (carriers.stream()
                    .anyMatch(topic -> !counts.containsKey(topic) && UnlistedTopics.exists(topics, topic))) {
                return false;
            }
            List<TopicPartition> partitions = counts.entrySet().stream()
                    .flatMap(topic -> IntStream.range(0, topic.getValue())
                            .mapToObj(number -> new TopicPartition(topic.getKey(), number)))
                    .toList();
            Map<TopicPartition, Long> read = new HashMap<>(topics.startOffsets(partitions));
            offsets.committed().forEach((input, offset) -> read.merge(input, offset.offset(), Math::max));
            if (roundsToBegin > 0 && hasReachedEnds(read)) {
                topics.forgetStaleBrokers();
                ends = topics.endOffsets(partitions);
                roundsToBegin--;
            }
            isOver = hasReachedEnds(read); // those of the last round, or the carriers are empty
            return isOver;
        }

        private boolean hasReachedEnds(Map<TopicPartition, Long> read) {
            return ends.entrySet().stream().allMatch(end -> read.getOrDefault(end.getKey(), 0L) >= end.getValue());
        }
    }
}
