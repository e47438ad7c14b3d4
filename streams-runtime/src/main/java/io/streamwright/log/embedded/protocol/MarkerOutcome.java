package io.streamwright.log.embedded.protocol;

/** A partition's or consumer group's response to a transaction's end marker. */
public sealed interface MarkerOutcome {

    /** Returns whether the participant has ended the transaction, now or before, so that it counts as acknowledged. */
    default boolean isAcknowledgement() {
        return this instanceof Ended || this instanceof AlreadyEnded;
    }

    /** The marker is recorded and its transaction is closed here. */
    record Ended() implements MarkerOutcome {}

    /** The transaction was closed here before: a success, and nothing is recorded a second time. */
    record AlreadyEnded() implements MarkerOutcome {}

    /**
     * An older transaction of the producer is still open, so nothing is recorded. The coordinator has lost that
     * transaction's marker, which is a bug: report it and resend.
     */
    record OtherTransactionOpen(ParticipantView view) implements MarkerOutcome {}

    /** The participant has seen a newer coordinator epoch: nothing is recorded, and the sender is fenced. */
    record StaleCoordinator(ParticipantView view) implements MarkerOutcome {}
}
