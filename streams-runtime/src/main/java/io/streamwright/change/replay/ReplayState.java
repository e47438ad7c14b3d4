package io.streamwright.change.replay;

/** What has become of a {@link Replay}. The names are stored. */
public enum ReplayState {
    /** Its task has not taken it yet. */
    QUEUED,
    /** A reset came before its task took it, or the task lacks its calls. It can be queued again. */
    WITHDRAWN,
    APPLIED,
    /** It was processed, but an operator has dropped it as late. A task behind a repartition topic writes this over {@link #APPLIED}. */
    LATE,
    /** It was kept from the tables and the outputs that keep last records, because its key has a later record. */
    SUPERSEDED,
    /** It was left out, because a table or a copy may have a newer record of its key. It can be queued again. */
    UNORDERED
}
