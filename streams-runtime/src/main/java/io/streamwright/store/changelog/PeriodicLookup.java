package io.streamwright.store.changelog;

import io.streamwright.log.client.PartitionLookups;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats a lookup in the background. It is due at the multiples of its interval, so that the lookups of all stores
 * share requests. Confined to the thread that calls {@link #poll}.
 */
final class PeriodicLookup<T> {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicLookup.class);

    private final long intervalMs;
    private final Supplier<CompletableFuture<T>> request;
    private long dueMs;
    private @Nullable CompletableFuture<T> inFlight;

    PeriodicLookup(long intervalMs, Supplier<CompletableFuture<T>> request) {
        this.intervalMs = intervalMs;
        this.request = request;
    }

    /** Discards the lookup in flight, and waits for the next interval. */
    void restart(long nowMs) {
        inFlight = null;
        dueMs = (Math.floorDiv(nowMs, intervalMs) + 1) * intervalMs;
    }

    /** Starts the lookup if it is due, and returns a result that has arrived. Throws errors that are not retriable. */
    Optional<T> poll(long nowMs) {
        if (inFlight == null && nowMs >= dueMs) {
            inFlight = request.get();
        }
        CompletableFuture<T> response = inFlight;
        if (response == null || !response.isDone()) {
            return Optional.empty();
        }
        restart(nowMs);
        try {
            return Optional.of(PartitionLookups.resultOf(response));
        } catch (RetriableException e) {
            LOG.debug("looking up changelog offsets failed, and is retried within {} ms", intervalMs, e);
            return Optional.empty();
        }
    }
}
