package io.streamwright.control;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * What a {@link StateDescription} knows about the origin of its rows.
 *
 * @param needs what it needs of each input; empty if that is not known, or if it describes no store
 * @param inputIds the lasting ids of those inputs
 * @param formerInput the last source of rows that its present inputs do not give again, and when that was found
 * @param adoptedMs when it was first recorded, if it had rows from unknown inputs then
 * @param lastFill the id of its last {@link Fill}
 * @param readings hashes of the facts that instances have learned about its serdes
 * @param stoppedAt for an orphan, the sum of each input's committed offsets when it was removed; empty if that is not known
 * @param operator only if the {@link OperatorGraph} lacks the store, as it does an orphan
 */
public record Notes(
        Optional<Map<String, InputUse>> needs,
        Map<String, Uuid> inputIds,
        Map<String, Long> formerInput,
        Optional<Long> adoptedMs,
        Set<PresentValue> presentValues,
        Optional<Long> lastFill,
        Set<String> readings,
        Optional<Map<String, Long>> stoppedAt,
        Optional<RecordedOperator> operator) {
    public static final Notes NONE = new Notes(
            Optional.empty(),
            Map.of(),
            Map.of(),
            Optional.empty(),
            Set.of(),
            Optional.empty(),
            Set.of(),
            Optional.empty(),
            Optional.empty());

    public Notes {
        needs = needs.map(ImmutableSortedMap::copyOf);
        inputIds = ImmutableSortedMap.copyOf(inputIds);
        formerInput = ImmutableSortedMap.copyOf(formerInput);
        presentValues = ImmutableSortedSet.copyOf(presentValues);
        readings = ImmutableSortedSet.copyOf(readings);
        stoppedAt = stoppedAt.map(ImmutableSortedMap::copyOf);
    }

    public Notes withNeeds(Map<String, InputUse> next) {
        return new Notes(
                Optional.of(next),
                inputIds,
                formerInput,
                adoptedMs,
                presentValues,
                lastFill,
                readings,
                stoppedAt,
                operator);
    }

    public Notes withInputIds(Map<String, Uuid> next) {
        return new Notes(needs, next, formerInput, adoptedMs, presentValues, lastFill, readings, stoppedAt, operator);
    }

    public Notes withFormerInput(Map<String, Long> next) {
        return new Notes(needs, inputIds, next, adoptedMs, presentValues, lastFill, readings, stoppedAt, operator);
    }

    public Notes withAdoptedMs(Optional<Long> next) {
        return new Notes(needs, inputIds, formerInput, next, presentValues, lastFill, readings, stoppedAt, operator);
    }

    public Notes withPresentValues(Set<PresentValue> next) {
        return new Notes(needs, inputIds, formerInput, adoptedMs, next, lastFill, readings, stoppedAt, operator);
    }

    public Notes withLastFill(Optional<Long> next) {
        return new Notes(needs, inputIds, formerInput, adoptedMs, presentValues, next, readings, stoppedAt, operator);
    }

    public Notes withReadings(Set<String> next) {
        return new Notes(needs, inputIds, formerInput, adoptedMs, presentValues, lastFill, next, stoppedAt, operator);
    }

    public Notes withStoppedAt(Map<String, Long> next) {
        return new Notes(
                needs,
                inputIds,
                formerInput,
                adoptedMs,
                presentValues,
                lastFill,
                readings,
                Optional.of(next),
                operator);
    }

    public Notes withOperator(Optional<RecordedOperator> next) {
        return new Notes(needs, inputIds, formerInput, adoptedMs, presentValues, lastFill, readings, stoppedAt, next);
    }
}
