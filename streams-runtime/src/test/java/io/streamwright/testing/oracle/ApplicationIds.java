package io.streamwright.testing.oracle;

import java.util.regex.Pattern;

/** The ids that an application has in the course of a {@link Lifetime}. */
final class ApplicationIds {
    static final String FIRST = "app";

    private static final Pattern PREFIX = Pattern.compile("^(app|moved\\d+|shadow(-v\\d+)?)-");

    private ApplicationIds() {}

    static String afterMove(Step step) {
        return "moved" + step.number();
    }

    /** Replaces the id and the hyphen with which an internal topic begins. Other names stay as they are. */
    static String replacePrefix(String name, String replacement) {
        return PREFIX.matcher(name).replaceFirst(replacement);
    }
}
