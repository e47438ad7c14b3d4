package io.streamwright.log.kafka;

import io.streamwright.log.WriterOptions;
import java.util.OptionalLong;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidTxnTimeoutException;

/** Explains why a transactional id could not be opened, using broker settings if the producer's error is vague. */
record OpenFailures(BrokerSettings broker, WriterOptions options) {

    /**
     * Returns the exception to throw, giving a specific type to the producer's generic error for an excessive
     * transaction timeout.
     */
    RuntimeException of(RuntimeException thrown) {
        RuntimeException failure = KafkaFailures.of(thrown);
        if (failure.getClass() != KafkaException.class) {
            return failure;
        }
        OptionalLong limitMs = broker.read(BrokerSettings.MAX_TRANSACTION_TIMEOUT);
        long timeoutMs = options.transactionTimeout().toMillis();
        if (limitMs.isEmpty() || timeoutMs <= limitMs.getAsLong()) {
            return failure;
        }
        InvalidTxnTimeoutException refused = new InvalidTxnTimeoutException("transaction timeout of "
                + options.transactionalId() + " is " + timeoutMs + " ms; the broker allows "
                + BrokerSettings.MAX_TRANSACTION_TIMEOUT + "=" + limitMs.getAsLong()
                + ": lower the writer's timeout, or raise the broker's limit");
        refused.initCause(failure);
        return refused;
    }
}
