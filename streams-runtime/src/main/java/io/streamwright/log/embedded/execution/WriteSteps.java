package io.streamwright.log.embedded.execution;

/** Whether a transaction's data, outcome and end markers may share a storage write or are written separately. */
public enum WriteSteps {
    /** One atomic write per iteration of the loop, which is possible because all participants share one storage. */
    TOGETHER,
    /**
     * One write per added participant, batch or set of offsets, and one synced write per decision, marker or
     * acknowledgement, as over a network.
     */
    ONE_BY_ONE
}
