package io.streamwright.topology;

import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.Maps;
import io.streamwright.errors.TopologyException;
import io.streamwright.state.StoreBuilder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Builds a {@link Blueprint}, the validated form of a topology that tasks run, by resolving each node's connected
 * stores and internal topics. Not thread-safe.
 */
final class BlueprintAssembly {
    private final Map<String, StoreBuilder<?>> stores;
    private final Map<String, Set<String>> storesOf;
    private final Map<String, RepartitionTopic> repartitionTopics;
    private final Map<String, String> changelogSources;
    private final Map<String, String> readOnlyKeepers;
    private final Map<String, CallSite> callSites;

    /**
     * The topics that each source node reads, by node name, filled in as the nodes are visited. Sources that subscribe
     * to a pattern are omitted.
     */
    private final Map<String, List<TopicRef>> topicsRead = new HashMap<>();

    private final Set<TopicRef> topicsWritten = new HashSet<>();

    /**
     * Creates a builder of the runnable topology from the stores and topics that a {@link TopologyGraph} has collected.
     *
     * @param stores all stores, by name
     * @param storesOf the stores of each processor that has any, by the processor's name
     * @param repartitionTopics the internal topics, by name
     * @param changelogSources the source topic that serves as a store's changelog, by the store's name
     * @param readOnlyKeepers the processor that reprocesses the source topic to restore a read-only store, by the
     *     store's name
     * @param callSites the location in user code that created each node, by the node's name
     */
    BlueprintAssembly(
            Map<String, StoreBuilder<?>> stores,
            Map<String, Set<String>> storesOf,
            Map<String, RepartitionTopic> repartitionTopics,
            Map<String, String> changelogSources,
            Map<String, String> readOnlyKeepers,
            Map<String, CallSite> callSites) {
        this.stores = stores;
        this.storesOf = storesOf;
        this.repartitionTopics = repartitionTopics;
        this.changelogSources = changelogSources;
        this.readOnlyKeepers = readOnlyKeepers;
        this.callSites = callSites;
    }

    /**
     * Builds and validates the runnable topology: its sub-topologies, stores, repartition topics and copartition
     * groups.
     *
     * @param groups the nodes of each sub-topology, by id
     * @param globalKeepers the processors that update global stores
     * @param copartitionedSources groups of sources whose topics must have the same partition count
     * @param contents the window definition and input sources of each DSL store, by store name
     */
    Blueprint assemble(
            List<List<TopologyNode>> groups,
            Set<String> globalKeepers,
            List<Set<String>> copartitionedSources,
            Map<String, StoreContent> contents,
            TableJoinAnalysis joins,
            Tables tables,
            ImmutableSetMultimap<String, String> keyLookups) {
        List<SubTopology> parts = new ArrayList<>();
        List<SubTopology> globals = new ArrayList<>();
        for (int id = 0; id < groups.size(); id++) {
            List<TopologyNode> group = groups.get(id);
            List<TopologyNode> complete = group.stream().map(this::complete).toList();
            boolean isGlobal = group.stream().anyMatch(node -> globalKeepers.contains(node.name()));
            (isGlobal ? globals : parts)
                    .add(new SubTopology(id, complete, storesUsedBy(group), callSitesOf(group), joins.of(group)));
        }
        Map<String, StoreNode> storeNodes = new HashMap<>();
        stores.forEach((name, builder) -> storeNodes.put(
                name,
                new StoreNode(
                        builder,
                        Maps.filterValues(storesOf, used -> used.contains(name)).keySet(),
                        sourceAsChangelog(name),
                        Optional.ofNullable(readOnlyKeepers.get(name)),
                        contents.getOrDefault(name, StoreContent.UNKNOWN))));
        checkRepartitionTopics();
        checkChangelogSources();
        return new Blueprint(
                parts,
                globals,
                storeNodes,
                repartitionTopics,
                copartitionedTopics(copartitionedSources),
                tables,
                keyLookups);
    }

    private Map<String, CallSite> callSitesOf(Collection<TopologyNode> group) {
        Map<String, CallSite> known = new HashMap<>();
        for (TopologyNode node : group) {
            CallSite site = callSites.get(node.name());
            if (site != null) {
                known.put(node.name(), site);
            }
        }
        return known;
    }

    private Set<String> storesUsedBy(Collection<TopologyNode> group) {
        Set<String> used = new HashSet<>();
        group.forEach(node -> used.addAll(storesOf.getOrDefault(node.name(), Set.of())));
        return used;
    }

    private TopologyNode complete(TopologyNode node) {
        return switch (node) {
            case SourceNode source -> source(source);
            case ProcessorNode processor -> processor(processor);
            case SinkNode sink -> sink(sink);
        };
    }

    private TopologyNode source(SourceNode node) {
        if (node.topics().isEmpty()) {
            return node;
        }
        List<TopicRef> topics = node.topics().stream().map(this::resolved).toList();
        topicsRead.put(node.name(), topics);
        return new SourceNode(
                node.name(),
                topics,
                node.pattern(),
                node.keyDeserializer(),
                node.valueDeserializer(),
                node.timestampExtractor(),
                node.offsetReset());
    }

    private TopologyNode processor(ProcessorNode node) {
        return new ProcessorNode(
                node.name(), node.parents(), node.work(), storesOf.getOrDefault(node.name(), Set.of()));
    }

    private TopologyNode sink(SinkNode node) {
        if (!(node.target() instanceof SinkNode.FixedTopic fixed)) {
            return node;
        }
        TopicRef topic = resolved(fixed.topic());
        topicsWritten.add(topic);
        return new SinkNode(
                node.name(),
                node.parents(),
                new SinkNode.FixedTopic(topic),
                node.keySerializer(),
                node.valueSerializer(),
                node.partitioner(),
                node.serdes());
    }

    /**
     * Returns the declared repartition topic with the same name as {@code topic}, or {@code topic} itself if it is a
     * user's topic.
     *
     * @throws TopologyException if it is internal but was not declared
     */
    private TopicRef resolved(TopicRef topic) {
        RepartitionTopic declared = repartitionTopics.get(topic.name());
        if (declared != null) {
            return declared.topic();
        }
        if (topic.internal()) {
            throw new TopologyException(
                    "internal topic " + topic.name() + " was not declared: add it as a repartition topic");
        }
        return topic;
    }

    private Optional<TopicRef> sourceAsChangelog(String store) {
        return Optional.ofNullable(changelogSources.get(store))
                .map(name -> topicsRead.values().stream()
                        .flatMap(List::stream)
                        .filter(topic -> topic.name().equals(name))
                        .findAny()
                        .orElseThrow(() -> new TopologyException("store " + store + " is to be restored from topic "
                                + name + ", which no source reads: let it write its own changelog")));
    }

    private void checkRepartitionTopics() {
        Set<TopicRef> read = new HashSet<>();
        topicsRead.values().forEach(read::addAll);
        for (RepartitionTopic repartition : repartitionTopics.values()) {
            if (!topicsWritten.contains(repartition.topic()) || !read.contains(repartition.topic())) {
                throw new TopologyException("repartition topic "
                        + repartition.topic().name() + " needs a sink that writes it and a source that reads it");
            }
        }
    }

    private void checkChangelogSources() {
        changelogSources.forEach((store, topic) -> {
            if (!stores.containsKey(store)) {
                throw new TopologyException(
                        "store " + store + " is to be restored from topic " + topic + ", but was not added: add it");
            }
        });
    }

    /** Returns the copartition groups, merging those that overlap and dropping those with a single topic. */
    private List<Set<String>> copartitionedTopics(List<Set<String>> copartitionedSources) {
        List<Set<String>> groups = new ArrayList<>();
        for (Set<String> sources : copartitionedSources) {
            Set<String> group = new HashSet<>();
            for (String source : sources) {
                topicsRead.getOrDefault(source, List.of()).forEach(topic -> group.add(topic.name()));
            }
            List<Set<String>> touched = groups.stream()
                    .filter(other -> !Collections.disjoint(other, group))
                    .toList();
            groups.removeAll(touched);
            touched.forEach(group::addAll);
            groups.add(group);
        }
        return groups.stream()
                .filter(group -> group.size() > 1)
                .map(Set::copyOf)
                .toList();
    }
}
