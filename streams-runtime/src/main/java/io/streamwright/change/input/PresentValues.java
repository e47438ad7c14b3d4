package io.streamwright.change.input;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.assign.TaskLayout;
import io.streamwright.control.PresentValue;
import io.streamwright.control.StateDescription;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.DelaysRecords;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.RowKind;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.StoreNode;
import io.streamwright.topology.TableJoins;
import io.streamwright.topology.TopologyNode;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Finds the {@link PresentValue}s on which the stores of a topology depend. */
public final class PresentValues {
    private PresentValues() {}

    /** Returns the stores in use that depend on one. */
    public static Set<String> storesOn(PresentValue value, Map<String, StateDescription> records) {
        return new TreeSet<>(Maps.filterValues(
                        records,
                        store -> !store.isOrphaned()
                                && store.notes().presentValues().contains(value))
                .keySet());
    }

    /**
     * Notes the present values on which each store depends. A custom store has the note in the record of its changelog.
     *
     * @param inherited earlier records whose notes still apply
     */
    public static void addTo(
            Map<String, StateDescription> records,
            Map<String, StateDescription> inherited,
            Blueprint topology,
            TaskLayout layout,
            String applicationId) {
        Map<String, PresentValue> byNode = new HashMap<>();
        topology.subTopologies()
                .forEach(part -> part.nodes()
                        .forEach(node ->
                                readBy(node, part.tableJoins()).ifPresent(value -> byNode.put(node.name(), value))));
        var paths = new InputReaders.Paths(topology, layout, applicationId);
        for (StoreNode store : topology.stores().values()) {
            String name = store.changelog()
                    .filter(topic -> topic.internal() && !records.containsKey(store.name()))
                    .map(topic -> StateDescription.nameOfTopic(applicationId, topic.resolve(applicationId)))
                    .orElse(store.name());
            // A join's own buffer holds records from before the lookup.
            Set<String> upstream = Sets.difference(paths.nodesOf(store), store.processors());
            Set<PresentValue> values =
                    new TreeSet<>(Maps.filterKeys(byNode, upstream::contains).values());
            Optional.ofNullable(inherited.get(name))
                    .ifPresent(old -> values.addAll(old.notes().presentValues()));
            if (!values.isEmpty() && store.role().kind() != RowKind.CALLS) { // no call is pending at a cut
                records.computeIfPresent(
                        name, (_, described) -> described.noting(notes -> notes.withPresentValues(values)));
            }
        }
    }

    private static Optional<PresentValue> readBy(TopologyNode node, TableJoins joins) {
        if (node instanceof SourceNode source) {
            return source.pattern().map(_ -> PresentValue.PATTERN);
        }
        if (node instanceof ProcessorNode processor
                && processor.work().delay().equals(Optional.of(DelaysRecords.Cause.CALL))) {
            return Optional.of(PresentValue.CALL);
        }
        return joins.waits().stream()
                .filter(pair -> pair.loadsFirst() && joins.tableSources().containsEntry(node.name(), pair.table()))
                .findAny()
                .map(_ -> PresentValue.LOAD_FIRST);
    }
}
