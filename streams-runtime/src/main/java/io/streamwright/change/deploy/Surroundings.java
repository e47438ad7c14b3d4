package io.streamwright.change.deploy;

import com.google.common.hash.Hashing;
import io.streamwright.control.GeneratedNames;
import io.streamwright.control.Note;
import io.streamwright.control.StoreRecord;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.Flow;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.TopicRef;
import io.streamwright.topology.TopologyNode;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Notes a hash of the topology before and behind each store with a generated name. It covers the methods that added the nodes, their
 * chosen names and their inputs, and so does not change when operators are only renumbered.
 */
final class Surroundings {
    private static final Note<String> NOTE = Note.ofText("surroundings");

    private Surroundings() {}

    static void addTo(Map<String, StoreRecord> records, Blueprint topology) {
        var flow = new Flow(topology);
        topology.stores().forEach((name, store) -> {
            if (GeneratedNames.isGenerated(name)) {
                records.computeIfPresent(
                        name, (any, record) -> record.noting(NOTE, hash(store.processors(), topology, flow)));
            }
        });
    }

    private static String hash(Set<String> users, Blueprint topology, Flow flow) {
        Set<String> behind = new HashSet<>();
        users.forEach(user -> behind.addAll(flow.from(user)));
        String text = describe(flow.to(users), topology) + describe(behind, topology);
        return Hashing.farmHashFingerprint64()
                .hashString(text, StandardCharsets.UTF_8)
                .toString();
    }

    private static String describe(Set<String> nodes, Blueprint topology) {
        var methods = new DslMethods(topology);
        return topology.nodes(nodes).stream()
                .map(node -> GeneratedNames.withoutNumbers(
                        methods.ofNode(node.name()).orElse("")
                                + node.name()
                                + node.parents()
                                + inputsOf(node, topology)))
                .sorted()
                .collect(Collectors.joining(",", "(", ")"));
    }

    /** Leaves out the topics that the application writes, which have other names in a shadow. */
    private static List<String> inputsOf(TopologyNode node, Blueprint topology) {
        return node instanceof SourceNode source
                ? source.topics().stream()
                        .filter(topic -> topology.writersOf(List.of(topic)).isEmpty())
                        .map(TopicRef::name)
                        .sorted()
                        .toList()
                : List.of();
    }

    /** Returns whether two records have the same surroundings; empty if the older is of a release that noted none. */
    static Optional<Boolean> match(StoreRecord old, StoreRecord next) {
        return old.notes().get(NOTE).map(hash -> next.notes().get(NOTE).equals(Optional.of(hash)));
    }
}
