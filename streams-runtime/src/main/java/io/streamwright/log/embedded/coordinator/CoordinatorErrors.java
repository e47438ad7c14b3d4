package io.streamwright.log.embedded.coordinator;

import io.streamwright.log.embedded.protocol.ProducerIdentity;
import org.apache.kafka.common.errors.ConcurrentTransactionsException;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TransactionAbortableException;

/** The exceptions that several of the coordinator's responses share. */
final class CoordinatorErrors {
    private CoordinatorErrors() {}

    static ConcurrentTransactionsException stillEnding(String id, TransactionState state) {
        return new ConcurrentTransactionsException(
                "the last transaction of " + id + " is still being ended (" + state + "): try again");
    }

    static ProducerFencedException fencedBy(String id, ProducerIdentity producer, ProducerIdentity current) {
        return new ProducerFencedException(
                "transaction of " + id + " was ended by another writer: " + producer + " is fenced by " + current);
    }

    /**
     * Returns the exception for a transaction that the coordinator aborted at its timeout. Kafka's clients report this
     * inconsistently; here it is abortable, because the producer can abort and continue.
     */
    static TransactionAbortableException timedOut(String id, ProducerIdentity producer) {
        return new TransactionAbortableException("transaction of " + id + " with "
                + producer
                + " was open for longer than its timeout and was aborted: abort it here too, then "
                + "write it again; commit more often or raise the transaction timeout if that happens again");
    }

    static InvalidPidMappingException expired(String id, ProducerIdentity producer) {
        return new InvalidPidMappingException(
                "the log does not know " + producer + " of " + id + " any more: open the transactional id again");
    }
}
