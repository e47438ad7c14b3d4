package io.streamwright.control;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Ints;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Divides an {@link OperatorGraph} into pages that each fit a record. A change of the graph changes all of them. */
final class GraphPages {
    private static final int ITEMS_PER_PAGE = 100;

    private GraphPages() {}

    static List<Entry.GraphPage> split(OperatorGraph graph) {
        List<String> unnamed = List.copyOf(graph.unnamedStores());
        int count = 1 + Ints.max(graph.nodes().size(), graph.tables().size(), unnamed.size()) / ITEMS_PER_PAGE;
        long fingerprint = Hashing.farmHashFingerprint64()
                .hashString(DeploymentCodec.encode(graph, OperatorGraph.class), UTF_8)
                .asLong();
        return IntStream.range(0, count)
                .mapToObj(number -> new Entry.GraphPage(
                        number,
                        count,
                        fingerprint,
                        new OperatorGraph(
                                page(graph.nodes(), number),
                                page(graph.tables(), number),
                                Set.copyOf(page(unnamed, number)))))
                .toList();
    }

    private static <T> List<T> page(List<T> items, int number) {
        return items.stream()
                .skip((long) number * ITEMS_PER_PAGE)
                .limit(ITEMS_PER_PAGE)
                .toList();
    }

    /** Returns the graph of the first page; empty unless all its pages are there, as for a reader in the middle of a transaction. */
    static Optional<OperatorGraph> join(List<Entry.GraphPage> all) {
        List<Entry.GraphPage> sorted = all.stream()
                .sorted(Comparator.comparingInt(Entry.GraphPage::number))
                .toList();
        List<OperatorGraph> parts = sorted.stream()
                .filter(page -> page.fingerprint() == sorted.getFirst().fingerprint())
                .map(Entry.GraphPage::part)
                .toList();
        if (sorted.isEmpty() || parts.size() != sorted.getFirst().count()) {
            return Optional.empty();
        }
        return Optional.of(new OperatorGraph(
                parts.stream().flatMap(part -> part.nodes().stream()).toList(),
                parts.stream().flatMap(part -> part.tables().stream()).toList(),
                parts.stream().flatMap(part -> part.unnamedStores().stream()).collect(Collectors.toSet())));
    }
}
