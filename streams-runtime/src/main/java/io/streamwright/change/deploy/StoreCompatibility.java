package io.streamwright.change.deploy;

import com.google.common.collect.Maps;
import io.streamwright.assign.PartitionChanges;
import io.streamwright.control.StateDescription;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a store can safely reuse the state that earlier runs of the application left under its name.
 */
record StoreCompatibility(Declaration declared, LogFacts facts) {

    /**
     * Returns why the store would give wrong results with its existing state, with a remedy; empty if it is compatible.
     *
     * @param before the store's description from an earlier run; null if the store is new, or was written by a version
     *     that saved no descriptions
     * @param now its description in the topology that is starting
     * @param inheritsRows whether it has a generated name, and keeps the rows that it finds
     */
    Optional<String> conflict(
            DeclaredStore store, @Nullable StateDescription before, StateDescription now, boolean inheritsRows) {
        if (before == null) {
            return missingRows(store, now);
        }
        if (hasLostChangelog(before, now)) {
            return !before.isOrphaned() && facts.hasProcessed(now.sources())
                    ? Optional.of("its changelog " + now.topic()
                            + " was deleted or recreated, but the input offsets were kept")
                    : missingRows(store, now);
        }
        return changedShape(before, now)
                .or(() -> changedOwner(before, now).filter(_ -> inheritsRows))
                .or(() -> changedPartitions(before, now).filter(_ -> !before.isOrphaned() || facts.mayHaveRows(now)))
                .or(() -> changedTopic(before, now));
    }

    private Optional<String> missingRows(DeclaredStore store, StateDescription now) {
        return store.content()
                .tableTopic()
                .filter(source -> now.hasOwnChangelog()
                        && !facts.existing().contains(now.topic())
                        && facts.hasProcessed(Set.of(source)))
                .map(source -> "its changelog does not exist, so the table would lack the rows of topic " + source
                        + " that were already consumed. If it was renamed, give it its old name; or "
                        + Advice.forSourceTable(
                                declared,
                                declared.topology()
                                        .tables()
                                        .ofStore(store.spec().name())));
    }

    private boolean hasLostChangelog(StateDescription before, StateDescription now) {
        boolean isRecreated = !before.topicId().isEmpty()
                && before.writtenTo().equals(now.writtenTo())
                && !before.topicId().equals(now.topicId());
        return now.hasOwnChangelog()
                && now.topic().equals(before.topic())
                && (isRecreated || !facts.existing().contains(now.topic()));
    }

    private static Optional<String> changedShape(StateDescription before, StateDescription now) {
        return before.shape().equals(now.shape())
                ? Optional.empty()
                : Optional.of("it was a " + before.shape() + " and is now a " + now.shape()
                        + ". Revert that, or rename the store to start it empty");
    }

    private Optional<String> changedOwner(StateDescription before, StateDescription now) {
        // If the old sources are no longer read, the input topic was replaced on purpose.
        boolean hasMoved = Collections.disjoint(before.sources(), now.sources())
                && !Collections.disjoint(
                        before.sources(),
                        declared.layout().inputPartitions(_ -> true).keySet());
        return hasMoved
                ? Optional.of("its generated name belonged to an operator on " + before.sources()
                        + " and now belongs to one on " + now.sources()
                        + ". Give each store its old name " + Advice.howToName(now))
                : Optional.empty();
    }

    private static Optional<String> changedPartitions(StateDescription before, StateDescription now) {
        return Maps.difference(before.inputs(), now.inputs()).entriesDiffering().entrySet().stream()
                .findFirst()
                .map(input -> "topic " + input.getKey() + " went from "
                        + input.getValue().leftValue() + " to "
                        + input.getValue().rightValue()
                        + " partitions, so its keys no longer reach the tasks that hold their state. "
                        + PartitionChanges.REMEDY);
    }

    private Optional<String> changedTopic(StateDescription before, StateDescription now) {
        if (before.grown().containsKey(now.topic())) {
            return Optional.of("topic " + now.topic()
                    + " was rescaled, so the table cannot be restored from it. Set topology.optimization without reuse.ktable.source.topics,"
                    + " for example to merge.repartition.topics,single.store.self.join");
        }
        if (now.topic().isEmpty()
                || now.topic().equals(before.topic())
                || (!now.hasOwnChangelog()
                        && before.inputs().containsKey(now.topic())
                        && facts.hasAllRecords(now.topic()))) {
            return Optional.empty();
        }
        return Optional.of(
                before.topic().isEmpty()
                        ? "it had no changelog, so topic " + now.topic() + " lacks its rows. Disable logging again"
                        : "it was restored from topic " + before.topic() + " and would now be restored from "
                                + now.topic()
                                + ", which lacks its rows. Revert the change of topology.optimization or of the table's definition."
                                + " errors.skip.scope=record also gives source tables changelogs of their own, if it is passed to StreamsBuilder.build");
    }
}
