package io.streamwright.processor;

/** The clock that triggers a punctuation. */
public enum PunctuationType {
    /** The highest timestamp that the task has processed. It does not advance while no records arrive. */
    STREAM_TIME,
    /** The system clock. */
    WALL_CLOCK_TIME
}
