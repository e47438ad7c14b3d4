package io.streamwright.log.kafka;

import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for the controller mutation quota (KIP-599), which limits how fast partitions are created and deleted. Validations count too.
 *
 * <p>The admin client would wait only for {@code default.api.timeout.ms}. A caller that then starts over spends the quota on the same
 * first steps, and never ends. So only the throttled request is repeated, which has had no effect. Thread-safe.
 */
final class MutationQuota {
    private static final Logger LOG = LoggerFactory.getLogger(MutationQuota.class);

    /** After this time without progress, the next refusal is final. A wait that the cluster names can be longer. */
    private static final Duration STALL_LIMIT = Duration.ofHours(1);

    private static final long MIN_WAIT_MS = 100;

    /** Shorter waits are not worth a warning. */
    private static final long LONG_WAIT_MS = 5_000;

    private final Clock clock;

    // Volatile: set by the thread that starts an application, and read by all that send requests.
    private volatile BooleanSupplier isWanted = () -> true;

    MutationQuota(Clock clock) {
        this.clock = clock;
    }

    void waitWhile(BooleanSupplier condition) {
        isWanted = condition;
    }

    /**
     * Sends a request, and again for the topics that are throttled. Returns the failures by topic.
     *
     * @param request sends it for some topics, without {@code retryOnQuotaViolation}
     */
    Map<String, ApiException> send(Set<String> topics, Function<Set<String>, Map<String, KafkaFuture<Void>>> request) {
        Map<String, ApiException> failures = new HashMap<>();
        long progressMs = clock.monotonicMs();
        for (Set<String> pending = topics; !pending.isEmpty(); ) {
            failures.keySet().removeAll(pending);
            Set<String> throttled = new TreeSet<>();
            long waitMs = MIN_WAIT_MS;
            for (var response : request.apply(pending).entrySet()) {
                try {
                    KafkaFailures.await(response.getValue());
                } catch (ApiException failure) {
                    failures.put(response.getKey(), failure);
                    if (failure instanceof ThrottlingQuotaExceededException quota) {
                        throttled.add(response.getKey());
                        waitMs = Math.max(waitMs, quota.throttleTimeMs());
                    }
                }
            }
            if (throttled.size() < pending.size()) {
                progressMs = clock.monotonicMs();
            }
            boolean isStalled = clock.monotonicMs() - progressMs > STALL_LIMIT.toMillis();
            pending = throttled.isEmpty() || isStalled || !pause(throttled, waitMs) ? Set.of() : throttled;
        }
        return failures;
    }

    /** Returns false as soon as the request is no longer wanted. */
    private boolean pause(Set<String> topics, long waitMs) {
        String message =
                "topics {} wait {} ms for the cluster's quota on creating and deleting partitions (controller_mutation_rate)";
        if (waitMs >= LONG_WAIT_MS) {
            LOG.warn(message, topics, waitMs);
        } else {
            LOG.debug(message, topics, waitMs);
        }
        long endMs = clock.monotonicMs() + waitMs;
        while (isWanted.getAsBoolean()) {
            if (clock.monotonicMs() >= endMs) {
                return true;
            }
            clock.sleep(MIN_WAIT_MS);
        }
        return false;
    }
}
