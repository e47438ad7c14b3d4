package io.streamwright.log.kafka;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Combines topic patterns, since a consumer can subscribe to only one. */
final class TopicPatterns {
    private static final Map<Integer, String> LETTERS = new TreeMap<>(Map.of(
            Pattern.UNIX_LINES, "d",
            Pattern.CASE_INSENSITIVE, "i",
            Pattern.COMMENTS, "x",
            Pattern.MULTILINE, "m",
            Pattern.DOTALL, "s",
            Pattern.UNICODE_CASE, "u",
            Pattern.UNICODE_CHARACTER_CLASS, "U"));

    private TopicPatterns() {}

    /** Returns a pattern that matches any of the names or patterns. */
    static Pattern anyOf(Collection<String> names, Collection<Pattern> patterns) {
        return Pattern.compile(Stream.concat(
                        new TreeSet<>(names).stream().map(Pattern::quote),
                        patterns.stream().map(TopicPatterns::text))
                .collect(Collectors.joining("|")));
    }

    private static String text(Pattern pattern) {
        if ((pattern.flags() & Pattern.LITERAL) != 0) {
            return Pattern.quote(pattern.pattern());
        }
        String letters = LETTERS.entrySet().stream()
                .filter(flag -> (pattern.flags() & flag.getKey()) != 0)
                .map(Map.Entry::getValue)
                .collect(Collectors.joining());
        return "(?" + letters + ":" + pattern.pattern() + ")";
    }
}
