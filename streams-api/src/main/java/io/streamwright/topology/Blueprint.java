package io.streamwright.topology;

import io.streamwright.state.DslStoreSuppliers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A complete, validated topology in the form that the engine runs.
 *
 * @param subTopologies the sub-topologies that tasks run, in id order; ids of global sub-topologies are skipped
 * @param globals one sub-topology for each global store: a single-topic source and its processor
 * @param stores all stores, by name
 * @param repartitionTopics the repartition topics, by {@link TopicRef#name()}
 * @param copartitioned groups of topics, by {@link TopicRef#name()}, that must have the same partition count
 */
public record Blueprint(
        List<SubTopology> subTopologies,
        List<SubTopology> globals,
        Map<String, StoreNode> stores,
        Map<String, RepartitionTopic> repartitionTopics,
        List<Set<String>> copartitioned) {
    public Blueprint {
        subTopologies = List.copyOf(subTopologies);
        globals = List.copyOf(globals);
        stores = Map.copyOf(stores);
        repartitionTopics = Map.copyOf(repartitionTopics);
        copartitioned = List.copyOf(copartitioned);
    }

    /**
     * Returns a copy with the configured store defaults applied wherever the user made no choice.
     *
     * @param kind the default store type (KIP-954)
     * @param headers whether stores keep headers (KIP-1285)
     */
    public Blueprint withStoresOf(DslStoreSuppliers kind, boolean headers) {
        Map<String, StoreNode> decided = new HashMap<>();
        stores.forEach((name, store) -> decided.put(name, store.of(kind, headers)));
        return new Blueprint(subTopologies, globals, decided, repartitionTopics, copartitioned);
    }
}
