package io.streamwright.benchmarks.data;

/** The computations that the engines implement. */
public enum Pipeline {
    PASS_THROUGH,
    WORD_COUNT,
    SUM,
    WIDE_SUM,
    JOIN,
    JSON,
    /** Not implemented for Flink. */
    LEDGER
}
