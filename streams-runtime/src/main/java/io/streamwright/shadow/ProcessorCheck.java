package io.streamwright.shadow;

import com.google.common.collect.Iterables;
import com.google.common.collect.MapDifference;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.change.command.History;
import io.streamwright.change.command.Preflight;
import io.streamwright.change.shadow.ShadowRecord;
import io.streamwright.control.Events;
import io.streamwright.control.Rewind;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.input.SavedTimes;
import io.streamwright.task.time.OperatorTime;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Asks at the cut of a switch about the user's processors, which may hold records back in their stores.
 *
 * <p><b>Rule: both sides hold the same records only if they have the same stores, and have had the same records in the same order.</b>
 */
record ProcessorCheck(Party original, Party shadow, ShadowRecord.Beginning beginning, boolean hasLaterReplays) {
    private static final String RISK = ". If their results around the switch may be missing or repeated";

    void ask(Preflight check) {
        Map<Long, String> own = inputsBy(OperatorTime.USER_STORES, shadow);
        MapDifference<Long, String> stores = Maps.difference(inputsBy(OperatorTime.USER_STORES, original), own);
        Set<String> changed = Sets.newTreeSet(Iterables.concat(
                stores.entriesOnlyOnLeft().values(), stores.entriesOnlyOnRight().values()));
        if (!changed.isEmpty()) {
            check.ask(
                    "other-windows",
                    Set.of(),
                    "the processors behind " + changed
                            + " have other stores in the two versions, and may hold records back in them" + RISK);
        } else if (!own.isEmpty() && !haveHadTheSameRecords()) {
            check.ask(
                    "wall-clock",
                    Set.of(),
                    "the processors behind " + new TreeSet<>(own.values())
                            + " may hold other records back on each side, because of a replay, a reset, a rescale, a move or the original's offset reset policy. Start the shadow from a new savepoint"
                            + RISK);
        }
    }

    /** A replayed record arrives wherever its task happens to be. The return to an own savepoint only repeats the same work. */
    private boolean haveHadTheSameRecords() {
        History history = History.of(original.application.log(), original.id());
        Events theirs = history.image().events();
        boolean hasReadInOrder = theirs.lastReplays().isEmpty()
                && theirs.rewinds().values().stream().allMatch(Rewind::isToOwnSavepoint);
        boolean sharePast = beginning.hasState()
                ? hasReadInOrder
                        || theirs.rewinds()
                                .tailMap(history.positionOfSavepoint(beginning.savedMs()))
                                .isEmpty()
                : hasReadInOrder && inputsBy(OperatorTime.LATE_START, original).isEmpty();
        return sharePast && !hasLaterReplays;
    }

    /** Returns an input for each value that the tasks have reported under a name. */
    private static Map<Long, String> inputsBy(String name, Party party) {
        Map<Long, String> inputs = new HashMap<>();
        party.drain()
                .offsets()
                .forEach((input, offset) -> inputs.put(
                        CommittedTime.decode(offset.metadata()).saved().get(name), input.topic()));
        inputs.remove(SavedTimes.NONE);
        return inputs;
    }
}
