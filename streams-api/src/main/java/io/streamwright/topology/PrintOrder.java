package io.streamwright.topology;

import static java.util.Objects.requireNonNull;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Orders a sub-topology's nodes as Kafka Streams prints them, so that descriptions match exactly.
 *
 * <p>Nodes are sorted by the number of paths that start at them, descending, then by name. A node's neighbours,
 * however, are sorted by the partial path counts at the time they were linked, and links are made in hash map order.
 * Replacing the hash collections or sorted sets in this class would therefore change the output.
 */
final class PrintOrder {
    private static final Comparator<Place> MOST_PATHS_FIRST =
            Comparator.comparingInt((Place place) -> place.paths).reversed().thenComparing(Place::name);

    private PrintOrder() {}

    /**
     * Returns the nodes in the order in which they are printed.
     *
     * @param group the nodes of one sub-topology in the order in which they were added
     */
    static List<Place> of(Collection<TopologyNode> group) {
        Map<String, Place> byName = new HashMap<>();
        Set<String> names = new HashSet<>();
        for (TopologyNode node : group) {
            byName.put(node.name(), new Place(node, byName.size()));
            names.add(node.name());
        }
        Map<String, Place> places = new HashMap<>();
        for (String name : names) {
            places.put(name, requireNonNull(byName.get(name)));
        }
        for (Place place : places.values()) {
            for (String parent : place.node.parents()) {
                place.linkBehind(requireNonNull(places.get(parent)));
            }
        }
        return places.values().stream().sorted(MOST_PATHS_FIRST).toList();
    }

    /**
     * A topology node with its predecessors, successors and number of downstream paths, which determines its position
     * in the printed topology description. Not thread-safe.
     */
    static final class Place {
        private final TopologyNode node;

        /** Higher than that of its parents. */
        private final int position;

        private final TreeSet<Place> before = new TreeSet<>(MOST_PATHS_FIRST);
        private final TreeSet<Place> after = new TreeSet<>(MOST_PATHS_FIRST);
        private int paths = 1;

        private Place(TopologyNode node, int position) {
            this.position = position;
            this.node = node;
        }

        private void linkBehind(Place parent) {
            before.add(parent);
            parent.after.add(this);
            parent.addPaths(paths);
        }

        /** Visits each ancestor once, after its descendants, since the paths to it can be exponentially many. */
        private void addPaths(int added) {
            var pending = new TreeMap<Place, Integer>(Comparator.comparingInt(place -> place.position));
            pending.put(this, added);
            while (!pending.isEmpty()) {
                Map.Entry<Place, Integer> last = pending.pollLastEntry();
                last.getKey().paths += last.getValue();
                last.getKey().before.forEach(place -> pending.merge(place, last.getValue(), Integer::sum));
            }
        }

        String name() {
            return node.name();
        }

        TopologyNode node() {
            return node;
        }

        /** Returns the names of the nodes that forward to this one, in the order of the topology description. */
        List<String> predecessors() {
            return before.stream().map(Place::name).toList();
        }

        /** Returns the names of the nodes that this one forwards to, in the order of the topology description. */
        List<String> successors() {
            return after.stream().map(Place::name).toList();
        }
    }
}
