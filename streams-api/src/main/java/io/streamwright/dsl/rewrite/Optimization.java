package io.streamwright.dsl.rewrite;

import io.streamwright.StreamsConfig;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;

/** The optimizations that settings can enable. */
public enum Optimization {
    /** A table is restored from the topic it is read from. */
    REUSE_SOURCE_TOPICS(StreamsConfig.REUSE_KTABLE_SOURCE_TOPICS),
    /** Operators downstream of a key change share one repartition topic. */
    MERGE_REPARTITIONS(StreamsConfig.MERGE_REPARTITION_TOPICS),
    /** A join of a stream with itself keeps one store. */
    SINGLE_STORE_SELF_JOIN(StreamsConfig.SINGLE_STORE_SELF_JOIN),
    /** Counts begin before their repartition topics. */
    COMBINE_COUNTS(StreamsConfig.DSL_COMBINE_COUNTS_CONFIG);

    private final String word;

    Optimization(String word) {
        this.word = word;
    }

    /** Returns the optimizations for the given configuration values. */
    public static Set<Optimization> named(Set<String> words) {
        return Arrays.stream(values())
                .filter(optimization -> words.contains(optimization.word))
                .collect(Collectors.toUnmodifiableSet());
    }
}
