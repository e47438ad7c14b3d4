package io.streamwright.store.changelog;

import com.google.common.util.concurrent.Futures;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats a request to the log in the background, so that unavailable brokers do not block changelog reading. Confined
 * to the thread that calls {@link #poll}.
 */
final class PeriodicLookup<T> {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicLookup.class);

    private final Executor calls;
    private final long intervalMs;
    private long dueMs;
    private @Nullable FutureTask<T> inFlight;

    PeriodicLookup(Executor calls, long intervalMs) {
        this.calls = calls;
        this.intervalMs = intervalMs;
    }

    /** Discards the request in flight, and starts a new interval. */
    void restart(long nowMs) {
        inFlight = null;
        dueMs = nowMs + intervalMs;
    }

    /** Sends the request if it is due, and returns a response that has arrived. Throws errors that are not retriable. */
    Optional<T> poll(long nowMs, Callable<T> request) {
        if (inFlight == null && nowMs >= dueMs) {
            inFlight = new FutureTask<>(request);
            calls.execute(inFlight);
        }
        FutureTask<T> response = inFlight;
        if (response == null || !response.isDone()) {
            return Optional.empty();
        }
        restart(nowMs);
        try {
            return Optional.of(Futures.getDone(response));
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RetriableException retriable) {
                LOG.debug("looking up changelog offsets failed, and is retried in {} ms", intervalMs, retriable);
                return Optional.empty();
            }
            throw e.getCause() instanceof KafkaException known ? known : new KafkaException(e.getCause());
        }
    }
}
