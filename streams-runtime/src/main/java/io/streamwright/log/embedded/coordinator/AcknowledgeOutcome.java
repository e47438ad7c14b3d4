package io.streamwright.log.embedded.coordinator;

/** The effect on a transaction of a marker being acknowledged or rejected. */
public enum AcknowledgeOutcome {
    /**
     * All partitions and groups of the transaction have acknowledged its end marker, so the next transaction can begin.
     */
    COMPLETED,
    /** Some participants have not acknowledged yet: resend the marker until they do. */
    PENDING,
    /** The transaction was already complete. */
    NOT_PENDING,
    /** A newer coordinator exists: this one must not decide anything more. */
    STEP_DOWN
}
