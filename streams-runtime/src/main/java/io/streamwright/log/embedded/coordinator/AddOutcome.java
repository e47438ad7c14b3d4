package io.streamwright.log.embedded.coordinator;

import io.streamwright.log.embedded.protocol.ProducerIdentity;
import org.jspecify.annotations.Nullable;

/** The coordinator's response to a request to add participants to a transaction. */
public sealed interface AddOutcome {

    <R extends @Nullable Object> R match(Cases<R> cases);

    /** The participants are added. Their data may be written only once the decision's records are durable. */
    record Listed() implements AddOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.listed(this);
        }
    }

    /** The producer's previous transaction is still completing: retry afterwards. */
    record TryLater(TransactionState state) implements AddOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.tryLater(this);
        }
    }

    /**
     * The transaction was already ended, by this producer or a newer one.
     *
     * @param current the transactional id's current producer id and epoch
     */
    record Fenced(ProducerIdentity current) implements AddOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.fenced(this);
        }
    }

    /**
     * The transaction timed out and was aborted, but the producer still owns the id. An abort request will succeed and
     * return its next identity.
     *
     * @param current the transactional id's current producer id and epoch
     */
    record TimedOut(ProducerIdentity current) implements AddOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.timedOut(this);
        }
    }

    /** The claimed identity was never assigned, or its transactional id has expired. */
    record UnknownIdentity(ProducerIdentity claimed) implements AddOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.unknownIdentity(this);
        }
    }

    /** A visitor with one method per subtype. */
    interface Cases<R extends @Nullable Object> {
        R listed(Listed outcome);

        R tryLater(TryLater outcome);

        R fenced(Fenced outcome);

        R timedOut(TimedOut outcome);

        R unknownIdentity(UnknownIdentity outcome);
    }
}
