package io.streamwright.topology;

import static java.util.stream.Collectors.joining;

/** Writes a diagram in Graphviz's DOT language. */
public final class DotFormat {
    private DotFormat() {}

    public static String of(Diagram diagram) {
        StringBuilder text = new StringBuilder("digraph topology {\n");
        diagram.topics().forEach(topic -> text.append("  " + box(topic) + "\n"));
        for (Diagram.Group group : diagram.groups()) {
            text.append("  subgraph cluster_" + group.id() + " {\n    label=\"" + group.title() + "\";\n");
            group.boxes().forEach(box -> text.append("    " + box(box) + "\n"));
            text.append("  }\n");
        }
        for (Diagram.Arrow arrow : diagram.arrows()) {
            String style = arrow.to().kind() == Diagram.Kind.STORE ? " [style=dotted, dir=none]" : "";
            text.append("  " + arrow.from().id() + " -> " + arrow.to().id() + style + ";\n");
        }
        return text.append("}\n").toString();
    }

    private static String box(Diagram.Box box) {
        String shape = switch (box.kind()) {
            case SOURCE, PROCESSOR, SINK -> "shape=box, style=rounded";
            case STORE -> "shape=cylinder";
            case TOPIC, INTERNAL_TOPIC, TOPIC_PATTERN, CHOSEN_TOPICS -> "shape=cds";
        };
        String label = box.label().stream().map(DotFormat::escape).collect(joining("\\n"));
        return box.id() + " [label=\"" + label + "\", " + shape + "];";
    }

    /** Graphviz interprets backslash sequences and HTML entities in quoted labels. */
    private static String escape(String text) {
        return text.replace("\\", "\\\\")
                .replace("\"", "\\\"")
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replaceAll("\\p{Cntrl}", " ");
    }
}
