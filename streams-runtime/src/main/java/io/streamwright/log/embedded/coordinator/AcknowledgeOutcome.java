package io.streamwright.log.embedded.coordinator;

/**
 * The status of a transaction after one of its partitions or consumer groups has acknowledged or rejected its end
 * marker.
 */
public enum AcknowledgeOutcome {
    /**
     * All partitions and groups of the transaction have acknowledged its end marker, so the next transaction can begin.
     */
    COMPLETED,
    /**
     * Some partitions or groups of the transaction have not acknowledged its end marker yet: resend the marker until
     * they do.
     */
    PENDING,
    /** The transaction was already complete. */
    NOT_PENDING,
    /** A transaction coordinator with a higher epoch exists, so this one must stop handling requests. */
    STEP_DOWN
}
