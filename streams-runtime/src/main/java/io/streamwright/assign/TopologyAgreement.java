package io.streamwright.assign;

import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.StoreNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopicRef;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Detects instances with incompatible topologies.
 *
 * <p>Each sub-topology must have the same inputs and stores on all instances, or some topics would be read twice and
 * others not at all. Processing logic may differ, as in a rolling upgrade.
 */
public final class TopologyAgreement {
    private TopologyAgreement() {}

    /**
     * Returns a hash of the input topics and stores of each sub-topology. The group leader compares these hashes to
     * detect instances with an incompatible topology.
     */
    public static String markOf(Blueprint blueprint) {
        StringBuilder tasks = new StringBuilder();
        blueprint.subTopologies().stream()
                .sorted(Comparator.comparingInt(SubTopology::id))
                .forEach(part -> tasks.append(part.id())
                        .append(inputs(part))
                        .append(stores(blueprint, part))
                        .append('\n'));
        return Hashing.murmur3_128().hashString(tasks, StandardCharsets.UTF_8).toString();
    }

    private static Set<String> inputs(SubTopology part) {
        Set<String> inputs = new TreeSet<>();
        part.sources().forEach(source -> {
            source.topics().forEach(topic -> inputs.add(topic.toString()));
            source.pattern().ifPresent(pattern -> inputs.add(pattern.pattern()));
        });
        return inputs;
    }

    private static Set<String> stores(Blueprint blueprint, SubTopology part) {
        Set<String> stores = new TreeSet<>();
        part.stores().forEach(name -> {
            StoreNode store = blueprint.stores().get(name);
            stores.add(name + "="
                    + (store == null
                            ? ""
                            : store.changelog().map(TopicRef::toString).orElse("")));
        });
        return stores;
    }

    /**
     * Returns the ids of the members whose topology hash differs from the group's. The group's hash is that of the
     * member with the latest generation, or the leader's in a tie.
     *
     * @param own the leader's topology hash
     */
    static Set<String> incompatible(Map<String, MemberState> members, String own) {
        String shared = members.values().stream()
                .max(Comparator.comparingInt(MemberState::generation)
                        .thenComparing(state -> markOf(state).equals(own))
                        .thenComparing(TopologyAgreement::markOf))
                .map(TopologyAgreement::markOf)
                .orElse(own);
        return Maps.filterValues(members, state -> !markOf(state).equals(shared))
                .keySet();
    }

    private static String markOf(MemberState state) {
        return state.instance().fingerprint();
    }
}
