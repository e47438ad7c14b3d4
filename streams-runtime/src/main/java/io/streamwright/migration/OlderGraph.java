package io.streamwright.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Splitter;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import com.google.common.hash.Hashing;
import io.streamwright.control.OperatorGraph;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TopicRef;
import java.net.URLDecoder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the operator graph of release 1daf23ee, whose text is cut into pages among the descriptions. It has a semicolon behind each node,
 * table and unnamed store, spaces between their fields, and commas in lists. Names are URL-encoded.
 */
final class OlderGraph {
    static final String PREFIX = "application graph ";

    private static final String INTERNAL = "~";

    private OlderGraph() {}

    /** Returns the graph; empty if there is none, or if two starts have mixed their pages. Takes the fields of each entry. */
    static Optional<OperatorGraph> read(Map<String, Map<String, String>> entries) {
        var text = new StringBuilder();
        for (int number = 0; entries.containsKey(PREFIX + number); number++) {
            Map<String, String> page = requireNonNull(entries.get(PREFIX + number));
            text.append(page.getOrDefault("note.graph.text", ""));
            if (Long.toString(fingerprintOf(text)).equals(page.get("note.graph.fingerprint"))) {
                return Optional.of(parse(text.toString()));
            }
        }
        return Optional.empty();
    }

    private static long fingerprintOf(CharSequence text) {
        return Hashing.farmHashFingerprint64().hashString(text, UTF_8).asLong();
    }

    private static OperatorGraph parse(String text) {
        ListMultimap<String, Fields> lines = Multimaps.index(
                Splitter.on(';')
                        .omitEmptyStrings()
                        .splitToStream(text)
                        .map(Fields::of)
                        .toList(),
                line -> line.text(0));
        return new OperatorGraph(
                Lists.transform(
                        lines.get("node"),
                        line -> new OperatorGraph.Node(
                                decode(line.text(1)),
                                OperatorGraph.Kind.valueOf(line.text(2)),
                                decode(line.text(3)),
                                names(line, 4),
                                Set.copyOf(names(line, 5)),
                                Lists.transform(line.list(6), OlderGraph::topicOf),
                                decode(line.text(7)))),
                Lists.transform(
                        lines.get("table"),
                        line -> new OperatorGraph.Table(
                                decode(line.text(1)),
                                TableOperator.Kind.valueOf(line.text(2)),
                                names(line, 3),
                                names(line, 4).stream().findAny())),
                Set.copyOf(Lists.transform(lines.get("unnamed"), line -> decode(line.text(1)))));
    }

    private static TopicRef topicOf(String item) {
        return item.startsWith(INTERNAL)
                ? TopicRef.internal(decode(item.substring(INTERNAL.length())))
                : TopicRef.external(decode(item));
    }

    private static List<String> names(Fields line, int index) {
        return Lists.transform(line.list(index), OlderGraph::decode);
    }

    private static String decode(String text) {
        return URLDecoder.decode(text, UTF_8);
    }
}
