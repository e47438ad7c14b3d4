package io.streamwright.benchmarks.data;

/** The computations that every engine implements. */
public enum Pipeline {
    PASS_THROUGH,
    WORD_COUNT,
    SUM,
    WIDE_SUM,
    JOIN,
    JSON
}
