package io.streamwright;

import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Finds unknown settings, usually misspellings. Kafka client settings, prefixed or not, count as known. */
final class UnknownSettings {

    private final Set<String> known;

    UnknownSettings(Set<String> known) {
        this.known = Set.copyOf(known);
    }

    /**
     * Returns a one-line warning that lists the unknown names in {@code settings}, with spelling
     * suggestions; empty if there are none.
     */
    Optional<String> describe(Map<String, ?> settings) {
        Set<String> unknown = new TreeSet<>(settings.keySet());
        unknown.removeIf(UnknownSettings::isRead);
        return unknown.isEmpty()
                ? Optional.empty()
                : Optional.of("settings that only user code and client plugins can read: "
                        + unknown.stream().map(this::withHint).collect(Collectors.joining(", ")));
    }

    private static boolean isRead(String name) {
        return !SettingNames.isCustom(name)
                || name.equals(StreamsConfig.UPGRADE_FROM_CONFIG)
                || name.startsWith("config.providers.")
                || name.startsWith("__emit.interval.ms.");
    }

    private String withHint(String name) {
        int farthest = Math.max(2, name.length() / 3);
        return known.stream()
                .filter(other -> Math.abs(other.length() - name.length()) <= farthest)
                .min(Comparator.<String>comparingInt(other -> distance(name, other))
                        .thenComparing(other -> other))
                .filter(nearest -> distance(name, nearest) <= farthest)
                .map(nearest -> name + " (did you mean " + nearest + "?)")
                .orElse(name);
    }

    /** Counts the letters to insert, delete or replace between two names (Levenshtein), without regard to case, '_' and '.'. */
    private static int distance(String first, String second) {
        String a = plain(first);
        String b = plain(second);
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int replaced = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[b.length()];
    }

    private static String plain(String name) {
        return name.toLowerCase(Locale.ROOT).replace('_', '.').replace('-', '.');
    }
}
