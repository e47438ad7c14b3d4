package io.streamwright.change.deploy;

import com.google.common.collect.Sets;
import io.streamwright.control.Fill;
import io.streamwright.control.StateDescription;
import io.streamwright.control.StateGaps;
import io.streamwright.topology.Flow;
import io.streamwright.topology.RowKind;
import io.streamwright.topology.StoreNode;
import io.streamwright.topology.TableOperator;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the {@link StateGaps} of a shadow, for its switch to ask about. Used for one check.
 *
 * <p><b>Rule: a store is whole if it is built from stored tables or from its source topic, if none of its input has been read yet, or if it continues
 * its own changelog and was whole before.</b>
 *
 * @param now the records of the starting topology
 */
record GapCheck(
        Declaration declared, LogFacts facts, Map<String, StateDescription> now, Fill fill, DeploymentReport report) {
    /** Takes what the start has found impaired before it created its topics, which hide some of those findings. */
    StateGaps find(Set<String> impairedBefore) {
        Set<String> impaired = Sets.union(impairedBefore, report.impaired());
        StateGaps former = facts.recorded().gaps();
        Set<String> stores = declared.topology().stores().keySet();
        Set<String> gaps = new HashSet<>(Sets.intersection(stores, Sets.union(former.stores(), impaired)));
        var flow = new Flow(declared.topology());
        Set<String> reached = facts.consumed().keySet().stream()
                .flatMap(source -> flow.from(source).stream())
                .collect(Collectors.toSet());
        declared.topology().stores().forEach((name, store) -> {
            Optional<TableOperator> table = declared.topology().tables().ofStore(name);
            boolean isWhole = (table.filter(TableOperator::isDerived)
                                    .flatMap(declared.topology().tables()::feedOf)
                                    .isPresent()
                            && store.hasOwnChangelog()
                            && !report.accepts(AcceptedChanges.Kind.OUTDATED, name))
                    || store.sourceAsChangelog().isPresent()
                    || store.role().kind() == RowKind.CALLS // a cut leaves it empty
                    || Collections.disjoint(
                            reached, table.map(own -> Set.of(own.node())).orElse(store.processors()))
                    || continuesChangelog(store);
            if (!isWhole) {
                gaps.add(name);
            }
        });
        gaps.removeAll(fill.targets());
        return new StateGaps(gaps, Sets.union(former.abandoned(), Sets.difference(impaired, stores)));
    }

    private boolean continuesChangelog(StoreNode store) {
        StateDescription old = facts.before().get(store.name());
        StateDescription next = now.get(store.name());
        boolean hadChangelog = store.changelog()
                .map(topic -> topic.resolve(declared.applicationId()))
                .filter(topic -> facts.existing().contains(topic)
                        && !facts.missingChangelogs().contains(topic))
                .isPresent();
        if (old == null || next == null) {
            return hadChangelog && isOlder(store.changelog().orElseThrow().resolve(declared.applicationId()));
        }
        // Another instance may have created and recorded it since this one began.
        return !old.isOrphaned()
                && (hadChangelog || (!old.topicId().isEmpty() && old.topicId().equals(next.topicId())));
    }

    /**
     * Returns whether a changelog that no store describes is older than this deployment. That of a custom store has a record of its own. An
     * instance writes no row before it has recorded its stores, so other rows are from a savepoint without descriptions.
     */
    private boolean isOlder(String changelog) {
        return facts.before().containsKey(StateDescription.nameOfTopic(declared.applicationId(), changelog))
                || (facts.recorded().isEmpty()
                        && !facts.written(List.of(changelog)).isEmpty());
    }
}
