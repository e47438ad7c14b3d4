package io.streamwright.log.embedded.simulation.cluster;

/** The faults that occur in a simulation. */
public enum FaultKind {
    MESSAGE_LOST,
    MESSAGE_DUPLICATED,
    NETWORK_PARTITIONED,
    NODE_CRASHED,
    CLOCK_JUMPED,
    STALE_LEADER_WROTE,
    UNSYNCED_WRITES_LOST,
    UNSYNCED_WRITES_SURVIVED,
    PARTITION_DELETED,
    CLIENT_CRASHED,
    CLIENT_PAUSED,
    CLIENT_REOPENED_WITH_OLD_IDENTITY
}
