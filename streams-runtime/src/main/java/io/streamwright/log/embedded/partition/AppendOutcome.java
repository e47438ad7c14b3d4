package io.streamwright.log.embedded.partition;

import io.streamwright.log.embedded.protocol.ParticipantView;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ConcurrentTransactionsException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.jspecify.annotations.Nullable;

/** A partition's response to an append. */
public sealed interface AppendOutcome {

    /**
     * Returns the exception that a Kafka client would throw; null for a success.
     *
     * @param request describes the request in the error message
     */
    default @Nullable KafkaException error(String request, ProducerIdentity producer) {
        return null;
    }

    /** The batch is appended at {@code baseOffset}. */
    record Appended(long baseOffset) implements AppendOutcome {}

    /**
     * The batch was appended before: a success, and nothing is appended a second time.
     *
     * @param baseOffset offset of its first record
     */
    record Duplicate(long baseOffset) implements AppendOutcome {}

    /** An earlier batch is missing, or this one is too old to be recognized as a duplicate. */
    record OutOfOrder(int expectedSequence) implements AppendOutcome {
        @Override
        public KafkaException error(String request, ProducerIdentity producer) {
            return new OutOfOrderSequenceException(
                    request + " does not follow the one before: the next sequence is " + expectedSequence);
        }
    }

    /** The transaction has ended, or a newer producer owns the transactional id. */
    record Fenced(ParticipantView view) implements AppendOutcome {
        @Override
        public KafkaException error(String request, ProducerIdentity producer) {
            return new InvalidProducerEpochException(request + " came too late: its epoch is " + producer.epoch()
                    + ", the current one " + view.producerEpoch().orElse(0));
        }
    }

    /** The producer's previous transaction is still open in this partition: retry after its marker arrives. */
    record OtherTransactionOpen(ParticipantView view) implements AppendOutcome {
        @Override
        public KafkaException error(String request, ProducerIdentity producer) {
            return new ConcurrentTransactionsException(request + " must wait for an older transaction: " + view);
        }
    }

    /** The coordinator must first add the partition to the transaction. */
    record NotListed() implements AppendOutcome {
        @Override
        public KafkaException error(String request, ProducerIdentity producer) {
            throw new IllegalStateException(request + " was not listed before it was appended");
        }
    }
}
