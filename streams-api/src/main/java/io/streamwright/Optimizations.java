package io.streamwright;

import io.streamwright.dsl.rewrite.Optimization;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/** Parses {@code topology.optimization}. */
final class Optimizations {
    private Optimizations() {}

    private static final List<String> EACH = List.of(
            StreamsConfig.REUSE_KTABLE_SOURCE_TOPICS,
            StreamsConfig.MERGE_REPARTITION_TOPICS,
            StreamsConfig.SINGLE_STORE_SELF_JOIN);

    static final String ALLOWED = StreamsConfig.NO_OPTIMIZATION + ", " + StreamsConfig.OPTIMIZE + ", or one or more of "
            + String.join(", ", EACH) + ", comma-separated";

    /**
     * Returns the optimizations that unvalidated settings ask for.
     *
     * @throws ConfigException if a setting has an impossible value
     */
    static Set<Optimization> of(Map<String, ?> settings) {
        Object setting = settings.get(StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG);
        Object combines = settings.get(StreamsConfig.DSL_COMBINE_COUNTS_CONFIG);
        String text = setting == null ? StreamsConfig.NO_OPTIMIZATION : setting.toString();
        String problem = problem(text);
        if (problem != null) {
            throw new ConfigException(
                    StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG, text, "it " + problem + "; allowed is " + ALLOWED);
        }
        Set<Optimization> optimizations = new HashSet<>(Optimization.named(read(text)));
        if (Boolean.TRUE.equals(
                ConfigDef.parseType(StreamsConfig.DSL_COMBINE_COUNTS_CONFIG, combines, ConfigDef.Type.BOOLEAN))) {
            optimizations.add(Optimization.COMBINE_COUNTS);
        }
        String scope = String.valueOf(settings.get(StreamsConfig.ERRORS_SKIP_SCOPE_CONFIG));
        if (scope.strip().equalsIgnoreCase(StreamsConfig.ERRORS_SKIP_SCOPE_RECORD)) {
            // A source topic also has the records that were undone because a step behind their table failed.
            optimizations.remove(Optimization.REUSE_SOURCE_TOPICS);
        }
        return optimizations;
    }

    /** Returns why the setting's value is invalid, as a message fragment that follows "it "; null if it is valid. */
    static @Nullable String problem(String text) {
        List<String> words = words(text);
        if (words.size() > 1
                && (words.contains(StreamsConfig.OPTIMIZE) || words.contains(StreamsConfig.NO_OPTIMIZATION))) {
            return "mixes " + StreamsConfig.OPTIMIZE + " or " + StreamsConfig.NO_OPTIMIZATION + " with others";
        }
        return words.stream()
                .filter(word -> !EACH.contains(word)
                        && !word.equals(StreamsConfig.OPTIMIZE)
                        && !word.equals(StreamsConfig.NO_OPTIMIZATION))
                .findFirst()
                .map(word -> "has the unknown optimization '" + word + "'")
                .orElse(null);
    }

    /** Returns the names of the optimizations that an already validated value enables. */
    static Set<String> read(String text) {
        List<String> words = words(text);
        if (words.contains(StreamsConfig.OPTIMIZE)) {
            return Set.copyOf(EACH);
        }
        return words.contains(StreamsConfig.NO_OPTIMIZATION) ? Set.of() : Set.copyOf(words);
    }

    private static List<String> words(String text) {
        return Arrays.stream(text.split(",", 0)).map(String::strip).toList();
    }
}
