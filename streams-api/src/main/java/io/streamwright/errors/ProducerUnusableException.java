package io.streamwright.errors;

import org.apache.kafka.common.errors.ProducerFencedException;
import org.jspecify.annotations.Nullable;

/**
 * A producer can neither continue nor end its transaction. A new one with the same transactional id ends it.
 *
 * <p>No other instance has fenced the producer. The class extends {@link ProducerFencedException} because the recovery is the
 * same, so that a handler for that exception handles this one too.
 */
public final class ProducerUnusableException extends ProducerFencedException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception without a cause. */
    public ProducerUnusableException(String message) {
        super(message);
    }

    /** Creates an exception for the error that led to it, if that is known. */
    public ProducerUnusableException(String message, @Nullable Throwable cause) {
        super(message);
        initCause(cause);
    }
}
