package io.streamwright.log.embedded.protocol;

/** A partition's or consumer group's response to a transaction's end marker. */
public sealed interface MarkerOutcome {

    /**
     * Returns whether the partition or group has applied the end marker, now or before, so that it need not be resent.
     */
    default boolean isAcknowledgement() {
        return this instanceof Ended || this instanceof AlreadyEnded;
    }

    /** The partition or group has applied the end marker, which ends the transaction there. */
    record Ended() implements MarkerOutcome {}

    /**
     * The transaction had already ended in this partition or group. This counts as a success, and the end marker is not
     * written again.
     */
    record AlreadyEnded() implements MarkerOutcome {}

    /**
     * An older transaction of the producer is still open, so nothing is recorded. The coordinator has lost that
     * transaction's marker, which is a bug: report it and resend.
     */
    record OtherTransactionOpen(ParticipantView view) implements MarkerOutcome {}

    /**
     * The partition or group rejected the end marker because it has seen a higher coordinator epoch: the sending
     * coordinator is fenced.
     */
    record StaleCoordinator(ParticipantView view) implements MarkerOutcome {}
}
