package io.streamwright.store.changelog;

/**
 * A mismatch between a local store and its changelog that makes it unsafe to resume restoring from the store's
 * position.
 *
 * @param reason a clause for messages, with the topic and the conflicting values
 */
public record Divergence(Kind kind, String reason) {

    /** What happened on the log. */
    public enum Kind {
        /** The topic id has changed: the topic was recreated, or is on another cluster. */
        REPLACED,
        /** The partition has lost records that the store has. */
        TRUNCATED,
        /** The committed offset of a source topic was set back. */
        REWOUND,
        /** Retention or compaction may have removed records that the store misses. */
        OUTDATED
    }
}
