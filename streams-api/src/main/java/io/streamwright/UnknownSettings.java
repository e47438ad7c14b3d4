package io.streamwright;

import io.streamwright.settings.SettingNames;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds unknown settings, usually misspellings. */
final class UnknownSettings {
    private static final int MAX_TYPOS = 2;
    private static final int LETTERS_PER_TYPO = 6;

    private final Set<String> known;

    UnknownSettings(Set<String> known) {
        this.known = Set.copyOf(known);
    }

    /**
     * Returns a line that lists the unknown names in {@code settings}, with spelling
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

    /**
     * Returns a warning for each unknown setting that is nearly a known one, also behind a client's prefix. Any other is probably meant for
     * user code, as {@code schema.registry.url} is.
     */
    List<String> misspellings(Map<String, ?> settings) {
        return new TreeSet<>(settings.keySet())
                .stream()
                        .filter(name ->
                                !SettingNames.isDefined(name) && !name.equals(StreamsConfig.UPGRADE_FROM_CONFIG))
                        .flatMap(name -> meant(name)
                                .map(nearest -> "setting " + name
                                        + " is unknown, so only user code and client plugins can read it. Did you mean "
                                        + nearest + "?")
                                .stream())
                        .toList();
    }

    private Optional<String> meant(String name) {
        String prefix = SettingNames.clientPrefixOf(name);
        String bare = name.substring(prefix.length());
        int farthest = Math.min(MAX_TYPOS, bare.length() / LETTERS_PER_TYPO);
        return Stream.concat(prefix.isEmpty() ? known.stream() : Stream.empty(), SettingNames.ofClients())
                .filter(other ->
                        Math.abs(other.length() - bare.length()) <= farthest && distance(bare, other) <= farthest)
                .min(Comparator.<String>comparingInt(other -> distance(bare, other))
                        .thenComparing(other -> other))
                .map(nearest -> prefix + nearest);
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
