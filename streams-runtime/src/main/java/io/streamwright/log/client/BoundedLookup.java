package io.streamwright.log.client;

import io.streamwright.loop.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Runs a lookup that a task cannot prepare, such as that of a topic which a record names, without letting a silent
 * broker stop the task's worker.
 *
 * <p>Giving up costs the task its uncommitted work, so callers wait for a prompt response: until {@link #WAIT_MS} after
 * the request was sent. Later they fail at once. The request goes on, and the task's next attempt gets its result.
 *
 * <p>Thread-safe: one lock, which is not held while waiting.
 */
public final class BoundedLookup<K, V> {
    static final long WAIT_MS = 500;

    /** How long a result waits for an attempt. After that, the task has probably moved and the result is outdated. */
    static final long KEEP_MS = 30_000;

    private final Executor calls;
    private final Clock clock;
    private final Function<K, V> lookUp;
    private final Map<K, Request<V>> requests = new HashMap<>();

    /**
     * Creates a lookup with no request in flight.
     *
     * @param lookUp runs on {@code calls}; may block and throw
     */
    public BoundedLookup(Executor calls, Clock clock, Function<K, V> lookUp) {
        this.calls = calls;
        this.clock = clock;
        this.lookUp = lookUp;
    }

    /**
     * Returns the result for a key, or throws the lookup's exception.
     *
     * @throws PendingException if there is no result yet
     */
    public V get(K key) {
        Request<V> request = request(key);
        try {
            request.result().get(request.sentMs() + WAIT_MS - clock.monotonicMs(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } catch (ExecutionException | java.util.concurrent.TimeoutException e) {
            if (!request.result().isDone()) {
                throw new PendingException("the lookup of " + key + " has had no response for " + WAIT_MS + " ms");
            }
        }
        taken(key, request);
        return PartitionLookups.resultOf(request.result());
    }

    private synchronized Request<V> request(K key) {
        long nowMs = clock.monotonicMs();
        requests.values().removeIf(request -> request.result().isDone() && nowMs - request.sentMs() > KEEP_MS);
        return requests.computeIfAbsent(key, _ -> new Request<>(nowMs, send(calls, () -> lookUp.apply(key))));
    }

    /** Starts a lookup, for a caller that bounds its wait itself. Cancelling its result omits a lookup that has not begun. */
    public static <V> CompletableFuture<V> send(Executor calls, Supplier<V> lookUp) {
        CompletableFuture<V> result = new CompletableFuture<>();
        calls.execute(() -> {
            try {
                if (!result.isCancelled()) {
                    result.complete(lookUp.get());
                }
            } catch (RuntimeException | Error failure) {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    private synchronized void taken(K key, Request<V> request) {
        requests.remove(key, request);
    }

    private record Request<V>(long sentMs, CompletableFuture<V> result) {}

    /** The log has not responded yet. */
    public static final class PendingException extends TimeoutException {
        private static final long serialVersionUID = 1L;

        private PendingException(String message) {
            super(message);
        }
    }
}
