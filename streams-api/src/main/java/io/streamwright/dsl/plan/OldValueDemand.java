package io.streamwright.dsl.plan;

/** Whether an operator needs its parent table to send old values. */
public enum OldValueDemand {
    /** Old values are not used. */
    NONE,
    /** Old values are used if they are available without materializing a table. */
    WELCOME,
    /** Old values are required, even if a table must be materialized to provide them. */
    REQUIRED
}
