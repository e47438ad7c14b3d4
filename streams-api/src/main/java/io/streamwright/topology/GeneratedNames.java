package io.streamwright.topology;

import com.google.common.collect.Lists;
import io.streamwright.errors.TopologyException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The names that the DSL generated because the user gave none (KIP-1111). They change when the topology changes, which
 * renames stores and internal topics.
 *
 * @param names generated node and store names, including those used as prefixes of other names
 */
public record GeneratedNames(Set<String> names) {

    static final GeneratedNames NONE = new GeneratedNames(Set.of());

    public GeneratedNames {
        names = Set.copyOf(names);
    }

    private boolean has(String name) {
        return names.contains(name) || names.stream().anyMatch(generated -> name.startsWith(generated + "-"));
    }

    /**
     * Checks that no store or internal topic has a generated name.
     *
     * @throws TopologyException listing all such names with their call sites
     */
    void refuseIn(Blueprint blueprint) {
        Set<String> stores = new TreeSet<>();
        Set<String> changelogs = new TreeSet<>();
        blueprint.stores().values().stream().filter(store -> has(store.name())).forEach(store -> {
            stores.add(store.name() + placeOf(store.processors(), blueprint));
            store.changelog().filter(TopicRef::internal).ifPresent(topic -> changelogs.add(topic.name()));
        });
        Set<String> repartitions = new TreeSet<>();
        blueprint.repartitionTopics().forEach((name, topic) -> {
            if (has(name)) {
                List<SinkNode> writers = blueprint.writersOf(Set.of(topic.topic()));
                repartitions.add(name + placeOf(Lists.transform(writers, SinkNode::name), blueprint));
            }
        });
        List<String> found = new ArrayList<>();
        addTo(found, "stores ", stores);
        addTo(found, "changelogs ", changelogs);
        addTo(found, "repartition topics ", repartitions);
        if (!found.isEmpty()) {
            throw new TopologyException("names are generated, which ensure.explicit.internal.resource.naming forbids: "
                    + String.join("; ", found)
                    + ". Name the operators that they belong to (Named.as, Materialized.as, Grouped.as, StreamJoined.as,"
                    + " Joined.as, TableJoined.as, Repartitioned.as)");
        }
    }

    private static void addTo(List<String> found, String kind, Set<String> names) {
        if (!names.isEmpty()) {
            found.add(kind + String.join(", ", names));
        }
    }

    private static String placeOf(Collection<String> nodes, Blueprint blueprint) {
        return blueprint.parts().stream()
                .flatMap(part -> nodes.stream()
                        .sorted()
                        .flatMap(node -> Stream.ofNullable(part.callSites().get(node))))
                .findFirst()
                .map(site -> " (" + site + ")")
                .orElse("");
    }
}
