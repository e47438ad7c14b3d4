package io.streamwright.transaction;

import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.TransactionApi;
import io.streamwright.loop.Clock;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether to repeat a log call outside a transaction, such as a poll or a lookup during startup. Errors within
 * a transaction go to {@link RecoveryPolicy}.
 *
 * <p>Confined to the calling thread. Times are milliseconds of a monotonic clock.
 */
public final class RetryPolicy {
    private static final Logger LOG = LoggerFactory.getLogger(RetryPolicy.class);
    private static final int MAX_UNKNOWN_POLL_ERRORS = 10;
    /** A record that fails again is fetched within this time after the backoff. Until then, a poll without an error proves nothing. */
    public static final long REFETCH_MS = 10_000;

    /** For so long, the retries of a blocking call are normal: instances that start together fence each other, and new topics lack leaders. */
    private static final long QUIET_MS = 10_000;

    private static final long NOT_RETRYING = Long.MIN_VALUE;

    private final ErrorRules rules;
    private final int maxUnknownErrors;

    private long sinceMs;
    private int failures;
    private int unknownErrors;
    private long retryAtMs;

    private RetryPolicy(ErrorRules rules, int maxUnknownErrors, long sinceMs) {
        this.rules = rules;
        this.maxUnknownErrors = maxUnknownErrors;
        this.sinceMs = sinceMs;
    }

    /** Returns a policy that also retries a few unknown errors, since a {@link io.streamwright.log.client.LogReader} keeps its positions when a poll fails. */
    public static RetryPolicy forPolls(ErrorRules rules) {
        return new RetryPolicy(rules, MAX_UNKNOWN_POLL_ERRORS, NOT_RETRYING);
    }

    /**
     * Makes a blocking call, and repeats it after retriable errors for up to {@code task.timeout.ms}.
     *
     * @param action describes the call in log messages, for example {@code join the group}
     * @param isWanted returns false to stop the retries
     */
    public static <T> T call(ErrorRules rules, Clock clock, BooleanSupplier isWanted, String action, Supplier<T> call) {
        long startMs = clock.monotonicMs();
        var policy = new RetryPolicy(rules, 0, startMs);
        while (true) {
            try {
                T result = call.get();
                policy.succeeded();
                return result;
            } catch (KafkaException error) {
                OptionalLong backoffMs = policy.backoffMs(error, clock.monotonicMs());
                if (backoffMs.isEmpty() || !isWanted.getAsBoolean()) {
                    throw error;
                }
                if (clock.monotonicMs() - startMs < QUIET_MS) {
                    LOG.info("cannot {} yet, attempt={}: {}", action, policy.failures, error.toString());
                } else {
                    LOG.warn("cannot {} yet, attempt={}: {}", action, policy.failures, error.toString());
                }
                clock.sleep(backoffMs.getAsLong());
            }
        }
    }

    /** Counts a failure, and returns how long to wait before the retry; empty if the error must be escalated. */
    public OptionalLong backoffMs(RuntimeException error, long nowMs) {
        if (failures == 0 && nowMs - retryAtMs > REFETCH_MS) {
            unknownErrors = 0;
        }
        failures++;
        retryAtMs = nowMs + rules.backoffMs(failures);
        if (sinceMs == NOT_RETRYING) {
            sinceMs = nowMs;
        }
        ErrorCategory category = rules.classifier().classify(error, TransactionApi.TRANSACTION);
        boolean retries = switch (category) {
            case PRODUCER_RETRIABLE, PRODUCER_REFRESH_RETRIABLE -> nowMs - sinceMs < rules.taskTimeoutMs();
            case ABORTABLE, APPLICATION_RECOVERABLE -> ++unknownErrors <= maxUnknownErrors;
            case INVALID_CONFIGURATION -> false;
        };
        rules.listener().readFailed(error, category, failures, retries);
        return retries ? OptionalLong.of(retryAtMs - nowMs) : OptionalLong.empty();
    }

    /** Resets the failure count and the retry timeout after a successful call. */
    public void succeeded() {
        rules.listener().readSucceeded();
        sinceMs = NOT_RETRYING;
        failures = 0;
    }
}
