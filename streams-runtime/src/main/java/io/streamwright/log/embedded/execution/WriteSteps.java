package io.streamwright.log.embedded.execution;

/** Whether a transaction's data, outcome and end markers may share a storage write or are written separately. */
public enum WriteSteps {
    /**
     * All changes of one event loop iteration go into one atomic write, which is possible because all partitions and
     * groups share one storage.
     */
    TOGETHER,
    /**
     * Each change is written separately, as over a network: one write per added partition or group, batch or set of
     * offsets, and one synced write per commit or abort decision, end marker or acknowledgement.
     */
    ONE_BY_ONE
}
