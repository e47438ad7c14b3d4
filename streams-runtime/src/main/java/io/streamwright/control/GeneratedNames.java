package io.streamwright.control;

import java.util.regex.Pattern;

/** Recognizes the numbers in generated names, which change when an operator is added or removed before them. */
public final class GeneratedNames {
    private static final Pattern NUMBER = Pattern.compile("(?<=[A-Z]-)\\d{10}");

    private GeneratedNames() {}

    public static boolean isGenerated(String name) {
        return NUMBER.matcher(name).find();
    }

    /** Replaces each generated number with a placeholder, and keeps the digits that a user has chosen. */
    public static String withoutNumbers(String names) {
        return NUMBER.matcher(names).replaceAll("#");
    }
}
