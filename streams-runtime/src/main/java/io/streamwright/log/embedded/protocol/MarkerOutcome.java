package io.streamwright.log.embedded.protocol;

import org.jspecify.annotations.Nullable;

/** A participant's response to a marker. */
public sealed interface MarkerOutcome {

    <R extends @Nullable Object> R match(Cases<R> cases);

    /** Returns whether the participant has ended the transaction, now or before, so that it counts as acknowledged. */
    default boolean isAcknowledgement() {
        return match(new Cases<Boolean>() {
            @Override
            public Boolean ended(Ended outcome) {
                return true;
            }

            @Override
            public Boolean alreadyEnded(AlreadyEnded outcome) {
                return true;
            }

            @Override
            public Boolean otherTransactionOpen(OtherTransactionOpen outcome) {
                return false;
            }

            @Override
            public Boolean staleCoordinator(StaleCoordinator outcome) {
                return false;
            }
        });
    }

    /** The marker is recorded and its transaction is closed here. */
    record Ended() implements MarkerOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.ended(this);
        }
    }

    /** The transaction was closed here before: a success, and nothing is recorded a second time. */
    record AlreadyEnded() implements MarkerOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.alreadyEnded(this);
        }
    }

    /**
     * An older transaction of the producer is still open, so nothing is recorded. The coordinator has lost that
     * transaction's marker, which is a bug: report it and resend.
     */
    record OtherTransactionOpen(ParticipantView view) implements MarkerOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.otherTransactionOpen(this);
        }
    }

    /** The participant has seen a newer coordinator epoch: nothing is recorded, and the sender is fenced. */
    record StaleCoordinator(ParticipantView view) implements MarkerOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.staleCoordinator(this);
        }
    }

    /** A visitor with one method per subtype. */
    interface Cases<R extends @Nullable Object> {
        R ended(Ended outcome);

        R alreadyEnded(AlreadyEnded outcome);

        R otherTransactionOpen(OtherTransactionOpen outcome);

        R staleCoordinator(StaleCoordinator outcome);
    }
}
