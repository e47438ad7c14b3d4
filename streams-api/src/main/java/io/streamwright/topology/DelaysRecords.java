package io.streamwright.topology;

/** Marks the supplier of a DSL operator that forwards its records later, so that event time must wait for them. */
public interface DelaysRecords {
    /** What the records wait for. */
    enum Cause {
        CALL,
        TIMER
    }

    Cause cause();

    /** Returns whether it is a call to which its user has given no name. */
    default boolean isUnnamedCall() {
        return false;
    }
}
