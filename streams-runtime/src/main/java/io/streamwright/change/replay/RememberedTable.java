package io.streamwright.change.replay;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.RememberingNode;
import io.streamwright.topology.TableOperator;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The input of a {@link RememberingNode}, as far as its {@link ReceivedRows} must know it. Immutable.
 *
 * @param namesByStore what identifies the notes for each of the node's stores across deployments, which can renumber the node
 */
record RememberedTable(NotedTable table, RememberingNode node, Map<String, String> namesByStore) {
    static List<RememberedTable> allOf(Blueprint topology) {
        List<RememberedTable> all = new ArrayList<>();
        Multiset<List<String>> taken = HashMultiset.create();
        for (RememberingNode node : topology.tables().remembering()) {
            TableOperator input = requireNonNull(topology.tables().ofNode(node.input()));
            NotedTable.of(node.node(), input, node.rows(), topology).ifPresent(table -> {
                String name = table.owner() + "/" + node.role();
                Map<String, String> names = new TreeMap<>();
                node.stores().forEach(store -> names.put(store, name + "/" + taken.add(List.of(name, store), 1)));
                all.add(new RememberedTable(table, node, names));
            });
        }
        return List.copyOf(all);
    }
}
