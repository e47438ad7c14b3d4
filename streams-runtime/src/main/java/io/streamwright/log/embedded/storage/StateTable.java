package io.streamwright.log.embedded.storage;

/** The key-value tables that storage keeps in addition to batches. */
public enum StateTable {
    /** Topics by name. */
    TOPICS,
    /** Partition snapshots; recovery replays only the batches after them. */
    PARTITIONS,
    /** The transaction log: the latest record of each transactional id. */
    TRANSACTIONS,
    /** Groups and their committed offsets. */
    GROUPS
}
