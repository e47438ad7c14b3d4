package io.streamwright.log.embedded.storage;

/** The key-value tables that storage keeps in addition to batches. */
public enum StateTable {
    /** Topics by name. */
    TOPICS,
    /**
     * Snapshots of each partition's offsets, producers and transactions; recovery replays only the batches appended
     * after them.
     */
    PARTITIONS,
    /** The transaction log: the latest record of each transactional id. */
    TRANSACTIONS,
    /** Groups and their committed offsets. */
    GROUPS
}
