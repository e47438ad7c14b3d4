package io.streamwright.runtime;

import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.TransactionApi;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Pause;
import io.streamwright.transaction.ErrorRules;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Retries log calls that fail with a retriable error during startup, for up to {@code task.timeout.ms}. */
final class StartCalls {
    private static final Logger LOG = LoggerFactory.getLogger(StartCalls.class);

    private final ErrorRules rules;
    private final Clock clock;
    private final BooleanSupplier goesOn;

    /**
     * Creates the retry policy.
     *
     * @param goesOn returns false once the application is closing, which stops the retries
     */
    StartCalls(ErrorRules rules, Clock clock, BooleanSupplier goesOn) {
        this.rules = rules;
        this.clock = clock;
        this.goesOn = goesOn;
    }

    /**
     * Runs a call with retries and returns its result.
     *
     * @param what describes the call in log messages, for example {@code join the group}
     */
    <T> T make(String what, Supplier<T> call) {
        long endMs = nowMs() + rules.taskTimeoutMs();
        for (int attempt = 1; ; attempt++) {
            try {
                return call.get();
            } catch (KafkaException error) {
                if (!isRetriable(error) || nowMs() >= endMs || !goesOn.getAsBoolean()) {
                    throw error;
                }
                LOG.warn("cannot {} yet, attempt={}: {}", what, attempt, error.toString());
                Pause.forMs(rules.backoffMs(attempt));
            }
        }
    }

    /** As {@link #make}, for a call without a result. */
    void run(String what, Runnable call) {
        make(what, () -> {
            call.run();
            return true;
        });
    }

    private boolean isRetriable(KafkaException error) {
        ErrorCategory category = rules.classifier().classify(error, TransactionApi.TRANSACTION);
        return category == ErrorCategory.PRODUCER_RETRIABLE || category == ErrorCategory.PRODUCER_REFRESH_RETRIABLE;
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }
}
