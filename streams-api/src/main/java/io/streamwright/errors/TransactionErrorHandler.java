package io.streamwright.errors;

import java.util.Map;
import org.apache.kafka.common.Configurable;

/**
 * Decides how to handle a transaction error (KIP-1050).
 *
 * <p>Set {@code transaction.error.handler} to a class or an instance. It must be thread-safe, as workers may share it.
 * A call blocks all tasks of the calling worker.
 */
@FunctionalInterface
public interface TransactionErrorHandler extends Configurable {

    /**
     * Returns the response, which is rejected unless it is {@linkplain TransactionErrorResponse#isLegalFor legal} for
     * the error's category.
     */
    TransactionErrorResponse handle(TransactionErrorContext context);

    /**
     * Configures the handler with all application settings, including custom ones. Called once, before the first error.
     * Does nothing by default.
     */
    @Override
    default void configure(Map<String, ?> configs) {}
}
