package io.streamwright.log.kafka;

import io.streamwright.errors.ProducerUnusableException;
import io.streamwright.log.client.LogErrors;
import io.streamwright.log.client.Refusals;
import io.streamwright.loop.Causes;
import io.streamwright.loop.Pause;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;

/**
 * Translates Kafka client exceptions to those that {@code EngineLog} specifies: unwraps them, and makes failures
 * abortable once the producer has exhausted its retries.
 */
final class KafkaFailures {
    private static final int ALL_BROKERS_ATTEMPTS = 10;
    private static final long METADATA_WAIT_MS = 100;

    private KafkaFailures() {}

    /** Unwraps an exception from a future or a producer. */
    static RuntimeException of(Throwable thrown) {
        Throwable failure = Causes.of(thrown)
                .filter(cause -> !isWrapper(cause) || cause.getCause() == null)
                .findFirst()
                .orElse(thrown);
        if (failure instanceof InterruptedException interrupt) {
            return new InterruptException(interrupt); // restores the interrupt status
        }
        if (failure instanceof java.util.concurrent.TimeoutException timeout) {
            return new TimeoutException(timeout.getMessage(), timeout);
        }
        if (failure instanceof Error error) {
            throw error;
        }
        if (isUntypedPidMapping(failure)) {
            RuntimeException typed = new InvalidPidMappingException(failure.getMessage());
            typed.initCause(failure);
            return typed;
        }
        return failure instanceof RuntimeException known ? known : new KafkaException(failure);
    }

    /**
     * Returns whether a plain {@code KafkaException} stands for an {@code InvalidPidMappingException}. The producer
     * keeps only that error's text when offsets are the first request under an expired transactional id.
     */
    private static boolean isUntypedPidMapping(Throwable failure) {
        return failure.getClass() == KafkaException.class
                && String.valueOf(failure.getMessage()).contains("not currently assigned to its transactional id");
    }

    private static boolean isWrapper(Throwable failure) {
        return failure instanceof ExecutionException
                || failure instanceof CompletionException
                || failure.getClass() == KafkaException.class;
    }

    /**
     * Returns the exception to report for a failed send. A retriable error becomes abortable: the producer has
     * exhausted its retries, and resending would assign new sequence numbers and could duplicate records.
     *
     * @param what names the records or offsets in the error message
     */
    static RuntimeException ofRecords(String what, Throwable thrown) {
        RuntimeException failure = of(thrown);
        return failure instanceof RetriableException
                ? LogErrors.abortable(
                        what + " could not be written, and the producer is in a fatal state: " + failure.getMessage(),
                        failure)
                : failure;
    }

    /**
     * Returns the exception to report for a failed {@code abortTransaction()}. An abortable error there means that the
     * producer is unusable: a new producer must initialize the transactional id, which
     * ends the transaction. The same holds after a timeout or a failed login, since a producer that cannot log in drops the request, and would wait
     * for its response each time that the call is repeated.
     */
    static RuntimeException ofAbort(String transactionalId, Throwable thrown) {
        RuntimeException failure = of(thrown);
        if (failure instanceof TransactionAbortableException
                || failure instanceof IllegalStateException
                || failure instanceof TimeoutException
                || failure instanceof AuthenticationException) {
            return new ProducerUnusableException(
                    "producer of " + transactionalId + " cannot abort any more, reopen the transactional id: "
                            + failure.getMessage(),
                    failure);
        }
        return failure;
    }

    /** Waits for the admin client's result for the key {@code about}, such as a topic name, and unwraps any failure. */
    static <K, T> T await(Map<K, KafkaFuture<T>> results, K about) {
        KafkaFuture<T> result = results.get(about);
        if (result == null) {
            throw new IllegalStateException("the admin client returned no result for " + about);
        }
        return await(result);
    }

    /** Waits for a result, unwrapping any failure. */
    static <T> T await(Future<T> result) {
        try {
            return result.get();
        } catch (ExecutionException | InterruptedException failure) {
            throw of(failure);
        }
    }

    /**
     * Sends a request to every broker, and waits for the result. The admin client looks up the brokers for it, but fails if its own
     * metadata lacks one of them, as happens while a broker joins or leaves. It then updates that, so the request is repeated.
     *
     * @throws DisconnectException if the two lists keep differing
     */
    static <T> T awaitAllBrokers(Supplier<? extends Future<T>> request) {
        for (int attempt = 1; ; attempt++) {
            try {
                return await(request.get());
            } catch (IllegalArgumentException failure) {
                if (!String.valueOf(failure.getMessage()).startsWith("Unexpected key set")) {
                    throw failure;
                }
                if (attempt == ALL_BROKERS_ATTEMPTS) {
                    throw new DisconnectException("a broker is joining or leaving the cluster; try again", failure);
                }
                Pause.forMs(METADATA_WAIT_MS);
            }
        }
    }

    /** Waits for the last transaction of an id; empty if the id is new, or has expired after its last transaction. */
    static Optional<TransactionDescription> awaitTransaction(
            Map<String, KafkaFuture<TransactionDescription>> results, String transactionalId) {
        try {
            return Optional.of(await(results, transactionalId));
        } catch (TransactionalIdNotFoundException unknown) {
            return Optional.empty();
        }
    }

    /** Returns the response to an optional request; empty if the cluster denies or does not support it. */
    static <T> Optional<T> unlessRefused(Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (ApiException failure) {
            if (Refusals.isRefusal(failure)) {
                return Optional.empty();
            }
            throw failure;
        }
    }
}
