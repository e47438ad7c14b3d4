package io.streamwright.log.embedded.partition;

import io.streamwright.log.embedded.protocol.ParticipantView;
import org.jspecify.annotations.Nullable;

/** A partition's response to an append. */
public sealed interface AppendOutcome {

    <R extends @Nullable Object> R match(Cases<R> cases);

    /** The batch is appended at {@code baseOffset}. */
    record Appended(long baseOffset) implements AppendOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.appended(this);
        }
    }

    /**
     * The batch was appended before: a success, and nothing is appended a second time.
     *
     * @param baseOffset offset of its first record
     */
    record Duplicate(long baseOffset) implements AppendOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.duplicate(this);
        }
    }

    /** An earlier batch is missing, or this one is too old to be recognized as a duplicate. */
    record OutOfOrder(int expectedSequence) implements AppendOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.outOfOrder(this);
        }
    }

    /** The transaction has ended, or a newer producer owns the transactional id. */
    record Fenced(ParticipantView view) implements AppendOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.fenced(this);
        }
    }

    /** The producer's previous transaction is still open in this partition: retry after its marker arrives. */
    record OtherTransactionOpen(ParticipantView view) implements AppendOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.otherTransactionOpen(this);
        }
    }

    /** The coordinator must first add the partition to the transaction. */
    record NotListed() implements AppendOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.notListed(this);
        }
    }

    /** A visitor with one method per subtype. */
    interface Cases<R extends @Nullable Object> {
        R appended(Appended outcome);

        R duplicate(Duplicate outcome);

        R outOfOrder(OutOfOrder outcome);

        R fenced(Fenced outcome);

        R otherTransactionOpen(OtherTransactionOpen outcome);

        R notListed(NotListed outcome);
    }
}
