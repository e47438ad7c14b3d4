package io.streamwright.log.embedded.simulation.cluster;

import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.errors.TransactionApi;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * The result of a request as a client of the log sees it.
 *
 * @param category null for a success
 * @param error the class of the exception; null for a success
 */
public record Response(
        @Nullable ErrorCategory category, @Nullable Class<?> error) {
    private static final ErrorClassifier CLASSIFIER = ErrorClassifier.standard();

    static Response of(@Nullable KafkaException failure, TransactionApi api) {
        return failure == null
                ? new Response(null, null)
                : new Response(CLASSIFIER.classify(failure, api), failure.getClass());
    }

    @Override
    public String toString() {
        return error == null ? "ok" : error.getSimpleName();
    }
}
