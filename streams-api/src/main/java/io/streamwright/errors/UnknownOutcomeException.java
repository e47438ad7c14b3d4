package io.streamwright.errors;

import org.apache.kafka.common.errors.ProducerFencedException;
import org.jspecify.annotations.Nullable;

/**
 * A commit may or may not have taken effect. The task reopens, and learns the outcome from its committed offsets.
 *
 * <p>No other instance has fenced the producer. The class extends {@link ProducerFencedException} because the recovery is the
 * same, so that a handler for that exception handles this one too.
 */
public final class UnknownOutcomeException extends ProducerFencedException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception without a cause. */
    public UnknownOutcomeException(String message) {
        super(message);
    }

    /** Creates an exception for the error that led to it, if that is known. */
    public UnknownOutcomeException(String message, @Nullable Throwable cause) {
        super(message);
        initCause(cause);
    }
}
