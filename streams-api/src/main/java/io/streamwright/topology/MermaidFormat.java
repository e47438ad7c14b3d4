package io.streamwright.topology;

import static java.util.stream.Collectors.joining;

import java.util.regex.Pattern;

/** Writes a diagram as a Mermaid flowchart. */
public final class MermaidFormat {
    /**
     * Characters that are written as entity codes. Even within quotes, Mermaid interprets HTML, Markdown and some
     * keywords, so only a few characters in harmless positions stay as they are.
     */
    private static final Pattern ESCAPED = Pattern.compile("(?![.-]\\p{Alnum}|:\\d+\\z)[^\\p{L}\\p{N}]");

    /** Mermaid finds formulas ({@code $$}) and icons ({@code fa:fa-}) even after decoding, unless they are split here. */
    private static final Pattern SPLIT = Pattern.compile("(?<=\\$)(?=\\$)|(?<=:)(?=fa-)");

    private static final String WORD_JOINER = Character.toString(0x2060);

    private MermaidFormat() {}

    public static String of(Diagram diagram) {
        StringBuilder text = new StringBuilder("flowchart TB\n");
        diagram.topics().forEach(topic -> text.append("  " + box(topic) + "\n"));
        for (Diagram.Group group : diagram.groups()) {
            text.append("  subgraph g" + group.id() + " [\"" + group.title() + "\"]\n");
            group.boxes().forEach(box -> text.append("    " + box(box) + "\n"));
            text.append("  end\n");
        }
        for (Diagram.Arrow arrow : diagram.arrows()) {
            String line = arrow.to().kind() == Diagram.Kind.STORE ? " -.- " : " --> ";
            text.append("  " + arrow.from().id() + line + arrow.to().id() + "\n");
        }
        return text.toString();
    }

    private static String box(Diagram.Box box) {
        String label = box.label().stream().map(MermaidFormat::escape).collect(joining("<br>", "\"", "\""));
        return box.id()
                + switch (box.kind()) {
                    case SOURCE, PROCESSOR, SINK -> "(" + label + ")";
                    case STORE -> "[(" + label + ")]";
                    case TOPIC, INTERNAL_TOPIC, TOPIC_PATTERN, CHOSEN_TOPICS -> "[/" + label + "/]";
                };
    }

    private static String escape(String text) {
        String split = SPLIT.matcher(text).replaceAll(WORD_JOINER);
        return ESCAPED.matcher(split).replaceAll(found -> "#" + found.group().codePointAt(0) + ";");
    }
}
