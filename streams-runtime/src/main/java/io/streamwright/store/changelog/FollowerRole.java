package io.streamwright.store.changelog;

/** The kind of stores that a follower updates. */
public enum FollowerRole {
    /**
     * Restores the stores of an active task, which has fenced the producer of its previous owner. Reading stops at
     * the changelogs' end offsets.
     */
    RESTORE,
    /** Updates the stores of standby tasks, and keeps reading as the changelogs grow. */
    STANDBY,
    /** Updates global stores with the global consumer's settings, and keeps reading as their topics grow. */
    GLOBAL
}
