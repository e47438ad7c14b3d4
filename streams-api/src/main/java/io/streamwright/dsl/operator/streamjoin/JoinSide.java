package io.streamwright.dsl.operator.streamjoin;

/** The two streams of a join. */
enum JoinSide {
    LEFT,
    RIGHT;

    JoinSide opposite() {
        return this == LEFT ? RIGHT : LEFT;
    }
}
