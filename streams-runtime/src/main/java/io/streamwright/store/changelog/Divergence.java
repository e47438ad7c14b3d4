package io.streamwright.store.changelog;

/**
 * Why reading on from a store's position might not make it equal to its changelog.
 *
 * @param reason a clause for messages, with the topic and the numbers
 */
public record Divergence(Kind kind, String reason) {

    /** What happened on the log. */
    public enum Kind {
        /** The topic has another id. */
        REPLACED,
        /** The partition has lost records that the store has. */
        TRUNCATED,
        /** The committed offset of a source topic was set back. */
        REWOUND,
        /** Retention or compaction may have removed records that the store misses. */
        OUTDATED
    }
}
