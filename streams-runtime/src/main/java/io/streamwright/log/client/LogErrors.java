package io.streamwright.log.client;

import io.streamwright.loop.Causes;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Creates and classifies Kafka exceptions in a way that works on every supported kafka-clients version. For internal
 * use.
 */
public final class LogErrors {
    private LogErrors() {}

    /**
     * Creates a {@code TransactionAbortableException} with a cause, for which older kafka-clients versions have no
     * constructor.
     */
    public static TransactionAbortableException abortable(String message, Throwable cause) {
        var error = new TransactionAbortableException(message);
        error.initCause(cause);
        return error;
    }

    /**
     * Returns whether the producer's id or epoch is no longer valid. Older clients have no common superclass for these
     * errors.
     */
    public static boolean isFenced(Throwable error) {
        return error instanceof ProducerFencedException
                || error instanceof InvalidProducerEpochException
                || error instanceof InvalidPidMappingException;
    }

    /**
     * Returns whether the error means that a request is unsupported, or was rejected because of ACLs, a broker policy, or an invalid topic
     * name or setting. Older kafka-clients versions have no common superclass for these errors.
     */
    public static boolean isDenied(Throwable error) {
        if (isFailedLogin(error)) {
            return false;
        }
        return error instanceof AuthorizationException
                || error instanceof InvalidReplicationFactorException
                || error instanceof InvalidTopicException
                || error instanceof InvalidConfigurationException
                || error instanceof UnsupportedVersionException
                || error instanceof PolicyViolationException;
    }

    /**
     * Returns whether a failed login has caused the error. That says nothing about the request: another broker, or the same one a moment later, may
     * accept it. Newer clients nevertheless report it as an invalid configuration.
     */
    public static boolean isFailedLogin(Throwable error) {
        return Causes.of(error).anyMatch(AuthenticationException.class::isInstance);
    }

    /** Returns whether an error of {@link TransactionalWriter#append} concerns only its record, and not the transaction. */
    public static boolean rejectsOneRecord(Throwable error) {
        return error instanceof RecordRejectedException
                || error instanceof RecordTooLargeException
                || error instanceof UnknownTopicOrPartitionException;
    }
}
