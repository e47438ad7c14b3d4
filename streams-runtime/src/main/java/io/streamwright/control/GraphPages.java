package io.streamwright.control;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import com.google.common.hash.Hashing;
import io.streamwright.control.OperatorGraph.Node;
import io.streamwright.control.OperatorGraph.Table;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TopicRef;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Stores an {@link OperatorGraph} among the descriptions of the stores, so that it is saved, restored and reset with them.
 *
 * <p>Its text has a semicolon behind each node, table and unnamed store, spaces between their fields, and commas in lists. Names are URL-encoded.
 * The text is cut into pages that fit a record. Each has the format number and a fingerprint of the whole text.
 *
 * <p>The start of a release that does not know the pages removes them, so a graph is never older than the descriptions beside it.
 */
final class GraphPages {
    /** No store can have such a name. */
    private static final String PREFIX = "application graph ";

    private static final long CURRENT_FORMAT = 1;
    private static final int PAGE_CHARS = 32_000;
    private static final String INTERNAL = "~";

    private static final Note<Long> FORMAT = Note.ofNumber("graph.format");
    private static final Note<Long> FINGERPRINT = Note.ofNumber("graph.fingerprint");
    private static final Note<String> TEXT = Note.ofText("graph.text");

    private GraphPages() {}

    static boolean isPage(String name) {
        return name.startsWith(PREFIX);
    }

    static Map<String, StateDescription> of(OperatorGraph graph) {
        String text = toText(graph);
        Notes common = Notes.NONE.with(FORMAT, CURRENT_FORMAT).with(FINGERPRINT, fingerprintOf(text));
        Map<String, StateDescription> pages = new HashMap<>();
        for (String part : Splitter.fixedLength(PAGE_CHARS).split(text)) {
            pages.put(PREFIX + pages.size(), StateDescription.ofNotes(Map.of(), common.with(TEXT, part)));
        }
        return pages;
    }

    /** Returns the graph; empty if there is none, if it has a later format, or if two starts have mixed their pages. */
    static Optional<OperatorGraph> read(Map<String, StateDescription> records) {
        var text = new StringBuilder();
        for (int number = 0; records.containsKey(PREFIX + number); number++) {
            Notes page = Objects.requireNonNull(records.get(PREFIX + number)).notes();
            if (!page.get(FORMAT).equals(Optional.of(CURRENT_FORMAT))) {
                break;
            }
            text.append(page.get(TEXT).orElse(""));
            if (page.get(FINGERPRINT).equals(Optional.of(fingerprintOf(text)))) {
                return Optional.of(parse(text.toString()));
            }
        }
        return Optional.empty();
    }

    private static long fingerprintOf(CharSequence text) {
        return Hashing.farmHashFingerprint64().hashString(text, UTF_8).asLong();
    }

    private static String toText(OperatorGraph graph) {
        List<String> lines = new ArrayList<>();
        graph.nodes()
                .forEach(node -> lines.add(Fields.join(
                        "node",
                        encode(node.name()),
                        node.kind(),
                        encode(node.method()),
                        list(node.parents(), GraphPages::encode),
                        list(node.stores(), GraphPages::encode),
                        list(node.topics(), topic -> (topic.internal() ? INTERNAL : "") + encode(topic.name())),
                        encode(node.keySerde()))));
        graph.tables()
                .forEach(table -> lines.add(Fields.join(
                        "table",
                        encode(table.node()),
                        table.kind(),
                        list(table.parents(), GraphPages::encode),
                        encode(table.store().orElse("")))));
        graph.unnamedStores().forEach(store -> lines.add(Fields.join("unnamed", encode(store))));
        return lines.stream().map(line -> line + ";").collect(Collectors.joining());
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
                        line -> new Node(
                                decode(line.text(1)),
                                OperatorGraph.Kind.valueOf(line.text(2)),
                                decode(line.text(3)),
                                names(line, 4),
                                Set.copyOf(names(line, 5)),
                                Lists.transform(line.list(6), GraphPages::topicOf),
                                decode(line.text(7)))),
                Lists.transform(
                        lines.get("table"),
                        line -> new Table(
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

    private static <T> String list(Collection<T> items, Function<T, String> text) {
        return items.stream().map(text).collect(Collectors.joining(","));
    }

    private static List<String> names(Fields line, int index) {
        return Lists.transform(line.list(index), GraphPages::decode);
    }

    private static String encode(String name) {
        return URLEncoder.encode(name, UTF_8);
    }

    private static String decode(String text) {
        return URLDecoder.decode(text, UTF_8);
    }
}
