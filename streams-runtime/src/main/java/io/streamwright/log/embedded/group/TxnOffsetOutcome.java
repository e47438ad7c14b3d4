package io.streamwright.log.embedded.group;

import io.streamwright.log.embedded.protocol.ParticipantView;
import org.jspecify.annotations.Nullable;

/** A group's response to a transactional offset commit. */
public sealed interface TxnOffsetOutcome {

    <R extends @Nullable Object> R match(Cases<R> cases);

    /** The offsets take effect when the transaction commits. Also returned for a duplicate, which changes nothing. */
    record Accepted() implements TxnOffsetOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.accepted(this);
        }
    }

    /** The consumer is not the group's member. */
    record UnknownMember(String memberId) implements TxnOffsetOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.unknownMember(this);
        }
    }

    /** The member's generation is not the group's current one. */
    record IllegalGeneration(int generation, int currentGeneration) implements TxnOffsetOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.illegalGeneration(this);
        }
    }

    /** An earlier request is missing. */
    record OutOfOrder(int expectedSequence) implements TxnOffsetOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.outOfOrder(this);
        }
    }

    /** The transaction has ended, or a newer producer owns the transactional id. */
    record Fenced(ParticipantView view) implements TxnOffsetOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.fenced(this);
        }
    }

    /** The producer's previous transaction is still open in this group: retry after its marker arrives. */
    record OtherTransactionOpen(ParticipantView view) implements TxnOffsetOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.otherTransactionOpen(this);
        }
    }

    /** The coordinator must first add the group to the transaction. */
    record NotListed() implements TxnOffsetOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.notListed(this);
        }
    }

    /** A visitor with one method per subtype. */
    interface Cases<R extends @Nullable Object> {
        R accepted(Accepted outcome);

        R unknownMember(UnknownMember outcome);

        R illegalGeneration(IllegalGeneration outcome);

        R outOfOrder(OutOfOrder outcome);

        R fenced(Fenced outcome);

        R otherTransactionOpen(OtherTransactionOpen outcome);

        R notListed(NotListed outcome);
    }
}
