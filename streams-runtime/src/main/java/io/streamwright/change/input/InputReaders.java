package io.streamwright.change.input;

import com.google.common.collect.Comparators;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.ImmutableTable;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import com.google.common.graph.Traverser;
import io.streamwright.assign.TaskLayout;
import io.streamwright.control.InputUse;
import io.streamwright.control.RecordedState;
import io.streamwright.control.StateDescription;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.store.NoteStores;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.StoreNode;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.Tables;
import io.streamwright.topology.TopologyNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The stores that depend on each input, with their {@link InputUse}. A {@link StateDescription} notes them.
 *
 * @param uses by input and store
 */
public record InputReaders(ImmutableTable<String, String, InputUse> uses) {

    public static InputReaders of(Blueprint topology, TaskLayout layout, String applicationId) {
        var paths = new Paths(topology, layout, applicationId);
        Table<String, String, InputUse> uses = TreeBasedTable.create();
        topology.stores()
                .forEach((name, store) -> paths.inputsOf(store).forEach((input, use) -> uses.put(input, name, use)));
        layout.internalTopics().forEach(topic -> uses.rowKeySet().remove(topic.name()));
        return new InputReaders(ImmutableTable.copyOf(uses));
    }

    /** Returns the inputs that are read as tables. */
    static Set<String> inputsOfTables(Blueprint topology, TaskLayout layout, String applicationId) {
        var paths = new Paths(topology, layout, applicationId);
        Set<String> inputs = new HashSet<>();
        for (TableOperator table : topology.tables().all()) {
            if (table.kind() == TableOperator.Kind.SOURCE || table.kind() == TableOperator.Kind.TO_TABLE) {
                inputs.addAll(Maps.filterValues(
                                paths.inputsFor(List.of(new Need(table.node(), InputUse.ROWS))), InputUse.ROWS::equals)
                        .keySet());
            }
        }
        layout.internalTopics().forEach(topic -> inputs.remove(topic.name()));
        return inputs;
    }

    /**
     * Reads the notes. A store without one counts as needing every record of its sources.
     *
     * @param later newer descriptions, which stand in for those without a note
     */
    public static InputReaders in(Map<String, StateDescription> stores, Map<String, StateDescription> later) {
        Table<String, String, InputUse> uses = TreeBasedTable.create();
        Maps.filterValues(stores, store -> store.isStore() && !store.isOrphaned())
                .forEach((name, store) -> Stream.of(store, later.getOrDefault(name, store))
                        .filter(described ->
                                areNotedIn(described) && described.sources().equals(store.sources()))
                        .findFirst()
                        .map(InputReaders::notedIn)
                        .orElseGet(() -> Maps.toMap(store.sources(), _ -> InputUse.RECORDS))
                        .forEach((input, use) -> uses.put(input, name, use)));
        return new InputReaders(ImmutableTable.copyOf(uses));
    }

    /** Returns whether the inputs of a store are on record. */
    public static boolean areNotedIn(StateDescription store) {
        return store.notes().needs().isPresent();
    }

    /** Returns the inputs from which a store is computed; none if they are not on record. */
    public static Map<String, InputUse> notedIn(StateDescription store) {
        return store.notes().needs().orElse(Map.of());
    }

    /** Returns a copy with the changelogs that no store describes: custom stores, and all of Kafka Streams. They may need any record. */
    public InputReaders withUndescribed(
            Collection<String> changelogs,
            Map<String, StateDescription> stores,
            Set<String> inputs,
            String applicationId) {
        Set<String> undescribed = new TreeSet<>(changelogs);
        undescribed.removeAll(DeploymentTopic.engineTopicsOf(applicationId));
        undescribed.removeIf(
                topic -> NoteStores.ownerOf(applicationId, topic).isPresent()); // they need what their owners need
        stores.values().stream()
                .filter(store -> store.isStore() || store.holdsEdits() || store.isOrphaned())
                .forEach(store -> undescribed.remove(store.topic()));
        Table<String, String, InputUse> all = TreeBasedTable.create();
        all.putAll(uses);
        undescribed.forEach(changelog -> inputs.forEach(input -> all.put(input, changelog, InputUse.RECORDS)));
        return new InputReaders(ImmutableTable.copyOf(all));
    }

    /** Notes the inputs of a store in its record, or in that of its changelog. */
    public StateDescription addTo(StateDescription record, String store) {
        return record.noting(notes -> notes.withNeeds(uses.column(store)));
    }

    /** Returns the stores that use an input in one of some ways. */
    public Set<String> storesOn(String input, InputUse... wanted) {
        return new TreeSet<>(
                Maps.filterValues(uses.row(input), List.of(wanted)::contains).keySet());
    }

    /** Returns the tables that have only the keys of an input, and none from an edit. */
    public Set<String> tablesKeyedBy(String input, RecordedState state) {
        Map<String, StateDescription> stores = state.descriptions();
        if (stores.values().stream().anyMatch(store -> store.grown().containsKey(input))) {
            return Set.of(); // a rescale has moved rows away from the partitions of their records
        }
        return Sets.filter(
                Sets.difference(storesOn(input, InputUse.ROWS), state.edits().places()),
                name -> Optional.ofNullable(stores.get(name))
                        .flatMap(StateDescription::partitioning)
                        .filter(rows -> rows.keyedBy().equals(Set.of(input)))
                        .isPresent());
    }

    /** A node, and what a store needs of its results. */
    private record Need(String node, InputUse use) {}

    /** Follows the needs of stores upstream, through all topics that the topology both writes and reads. */
    static final class Paths {
        private final Tables tables;
        private final Map<String, TopologyNode> nodes = new HashMap<>();
        private final SetMultimap<String, String> topicsBySource = HashMultimap.create();
        private final SetMultimap<String, String> sinksByTopic = HashMultimap.create();

        Paths(Blueprint topology, TaskLayout layout, String applicationId) {
            this.tables = topology.tables();
            topology.subTopologies().forEach(part -> part.nodes().forEach(node -> nodes.put(node.name(), node)));
            layout.tasks()
                    .forEach(task ->
                            task.inputs().forEach((input, source) -> topicsBySource.put(source, input.topic())));
            topology.sinks()
                    .forEach(sink -> sink.topic()
                            .ifPresent(topic -> sinksByTopic.put(topic.resolve(applicationId), sink.name())));
        }

        Map<String, InputUse> inputsOf(StoreNode store) {
            return inputsFor(needsOf(store));
        }

        /** Returns the nodes from whose results a store is computed. */
        Set<String> nodesOf(StoreNode store) {
            Set<String> found = new HashSet<>();
            Traverser.<Need>forGraph(this::before).breadthFirst(needsOf(store)).forEach(need -> found.add(need.node()));
            return found;
        }

        private List<Need> needsOf(StoreNode store) {
            return tables.ofStore(store.name())
                    .map(table -> List.of(new Need(table.node(), InputUse.ROWS)))
                    .orElseGet(() -> needs(store.processors(), InputUse.RECORDS));
        }

        private Map<String, InputUse> inputsFor(List<Need> own) {
            Map<String, InputUse> inputs = new HashMap<>();
            for (Need need : Traverser.<Need>forGraph(this::before).breadthFirst(own)) {
                topicsBySource.get(need.node()).forEach(input -> inputs.merge(input, need.use(), Comparators::max));
            }
            return inputs;
        }

        private List<Need> before(Need need) {
            TableOperator table = tables.ofNode(need.node());
            TopologyNode node = nodes.get(need.node());
            List<String> parents = new ArrayList<>(node == null ? List.of() : node.parents());
            if (table != null && table.kind() != TableOperator.Kind.OF_STREAM) {
                return needs(
                        table.isDerived() ? table.parents() : parents, Comparators.min(need.use(), InputUse.UPDATES));
            }
            if (node instanceof ProcessorNode processor) {
                processor
                        .stores()
                        .forEach(store -> tables.ofStore(store).ifPresent(lookedUp -> parents.add(lookedUp.node())));
                return needs(parents, InputUse.RECORDS);
            }
            topicsBySource.get(need.node()).forEach(topic -> parents.addAll(sinksByTopic.get(topic)));
            return needs(parents, need.use());
        }

        private static List<Need> needs(Collection<String> nodes, InputUse use) {
            return nodes.stream().map(node -> new Need(node, use)).toList();
        }
    }
}
