package io.streamwright.log.embedded.coordinator;

import io.streamwright.log.embedded.protocol.ProducerIdentity;
import org.jspecify.annotations.Nullable;

/** The coordinator's response to a commit or abort request. */
public sealed interface EndOutcome {

    <R extends @Nullable Object> R match(Cases<R> cases);

    /**
     * The requested outcome was decided, now or earlier. It becomes visible when the transaction completes.
     *
     * @param next the identity for the producer's next transaction
     */
    record Ended(ProducerIdentity next) implements EndOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.ended(this);
        }
    }

    /** The producer's previous transaction is still completing: retry afterwards. */
    record TryLater(TransactionState state) implements EndOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.tryLater(this);
        }
    }

    /**
     * The transaction was already ended differently, or by a newer producer.
     *
     * @param current the transactional id's current producer id and epoch
     */
    record Fenced(ProducerIdentity current) implements EndOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.fenced(this);
        }
    }

    /**
     * The commit arrived after the transaction timed out, but the producer still owns the id. An abort request will
     * succeed and return its next identity.
     *
     * @param current the transactional id's current producer id and epoch
     */
    record TimedOut(ProducerIdentity current) implements EndOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.timedOut(this);
        }
    }

    /** The claimed identity was never assigned, or its transactional id has expired. */
    record UnknownIdentity(ProducerIdentity claimed) implements EndOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.unknownIdentity(this);
        }
    }

    /** A visitor with one method per subtype. */
    interface Cases<R extends @Nullable Object> {
        R ended(Ended outcome);

        R tryLater(TryLater outcome);

        R fenced(Fenced outcome);

        R timedOut(TimedOut outcome);

        R unknownIdentity(UnknownIdentity outcome);
    }
}
