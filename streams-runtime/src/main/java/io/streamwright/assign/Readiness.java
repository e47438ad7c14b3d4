package io.streamwright.assign;

/** Whether a member can run tasks. {@link GroupLeader} has the rule. The names of the constants are part of {@link GroupFormat}. */
public enum Readiness {
    /** It has finished its start. */
    READY,
    /** It has not finished its start. Tasks that no member runs may be reserved for it. */
    STARTING,
    /** It has not finished its start, and its reserved tasks have waited long enough. */
    OVERDUE
}
