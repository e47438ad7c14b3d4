package io.streamwright.log.client;

import io.streamwright.loop.Owner;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the order of calls that {@link io.streamwright.log.client.TransactionalWriter} specifies.
 *
 * <p>Each transaction is confined to one thread; another thread may begin the next. Any thread may close.
 *
 * @param <T> the writer's state for one transaction
 */
public final class WriterCallOrder<T> {
    private final String transactionalId;

    private final Owner owner;

    /**
     * The writer's state for the open transaction; null if there is none. Kept until a commit or abort is known to have
     * succeeded.
     */
    private @Nullable T transaction;

    /** The reply to the last commit or abort request; null once a later call has processed it. */
    private @Nullable CompletableFuture<?> ending;

    private boolean endsByCommit;

    private boolean endRequested;
    private boolean committed;

    // Volatile: closing the log closes its writers from another thread.
    private volatile boolean closed;

    public WriterCallOrder(String transactionalId) {
        this.transactionalId = transactionalId;
        this.owner = new Owner("transaction of writer " + transactionalId);
    }

    /**
     * Begins a transaction and creates its state with {@code next}. Throws, without calling {@code next}, if the
     * previous transaction has not ended.
     */
    public void begin(Supplier<T> next) {
        settle();
        if (transaction != null) {
            throw alreadyOpen(transactionalId);
        }
        transaction = next.get();
        endRequested = false;
        committed = false;
    }

    /** Returns the open transaction. Throws if there is none, or if its commit or abort is in flight. */
    public T current() {
        settle();
        if (transaction == null) {
            throw new IllegalStateException("no transaction of " + transactionalId + " is open: begin one first");
        }
        return transaction;
    }

    /**
     * Clears the open transaction if its commit or abort has succeeded. Throws if that request is still in flight, the
     * writer is closed, or the transaction belongs to another thread.
     */
    private void settle() {
        CompletableFuture<?> last = ending;
        boolean hasEnded = last != null && last.isDone();
        if (transaction == null || hasEnded) {
            owner.reset();
        }
        owner.check();
        if (closed) {
            throw new IllegalStateException("writer " + transactionalId + " is closed");
        }
        if (last == null) {
            return;
        }
        if (!hasEnded) {
            throw endInFlight(transactionalId);
        }
        ending = null;
        if (!last.isCompletedExceptionally()) {
            committed = endsByCommit;
            transaction = null;
        }
    }

    /** Returns whether a commit or abort of the open transaction was attempted. */
    public boolean isEndRequested() {
        return endRequested;
    }

    /** Throws if the open transaction takes no more writes, because a commit or abort was attempted. */
    public void requireWritable() {
        if (endRequested) {
            throw writeAfterEnd(transactionalId);
        }
    }

    /**
     * Aborts the open transaction by calling {@code abortOpen}. If no transaction is open, the returned future fails if
     * the last one was committed, and succeeds otherwise.
     */
    public CompletableFuture<@Nullable Void> abort(Function<T, CompletableFuture<@Nullable Void>> abortOpen) {
        settle();
        if (transaction != null) {
            return abortOpen.apply(transaction);
        }
        if (committed) {
            return CompletableFuture.failedFuture(new IllegalStateException("the transaction of " + transactionalId
                    + " was committed and cannot be aborted any more: begin the next one"));
        }
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Ends the open transaction without a commit or abort request, for a transaction that sent no records or offsets.
     */
    public void endEmpty() {
        transaction = null;
    }

    /** Registers a commit or abort request as in flight, so that the writer rejects other calls until {@code reply} completes. */
    public <V extends @Nullable Object> CompletableFuture<V> end(boolean isCommit, CompletableFuture<V> reply) {
        return end(isCommit, reply, Function.identity());
    }

    /**
     * Registers a commit or abort request as in flight, so that the writer rejects other calls until {@code reply}
     * completes.
     *
     * @return a future for the response converted by {@code toResult}; the writer accepts calls again when it completes
     */
    public <V extends @Nullable Object, R extends @Nullable Object> CompletableFuture<R> end(
            boolean isCommit, CompletableFuture<V> reply, Function<V, R> toResult) {
        endsWith(isCommit, reply);
        CompletableFuture<R> result = new CompletableFuture<>();
        // Not thenApply: it would wrap the failure, and callers expect the log's own exception.
        var _ = reply.whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(toResult.apply(value));
            } else {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    /** Like {@link #end}, for a caller that can be given the reply itself, because it neither cancels nor completes it. */
    public void endsWith(boolean isCommit, CompletableFuture<?> reply) {
        endRequested = true;
        ending = reply;
        endsByCommit = isCommit;
    }

    public void close() {
        closed = true;
    }

    public boolean isClosed() {
        return closed;
    }

    public static IllegalStateException alreadyOpen(String id) {
        return new IllegalStateException("a transaction of " + id + " is open: commit or abort it first");
    }

    public static IllegalStateException endInFlight(String id) {
        return new IllegalStateException("the transaction of " + id + " is still being ended: wait for its future");
    }

    public static IllegalStateException writeAfterEnd(String id) {
        return new IllegalStateException(
                "the end of the transaction of " + id + " was tried: commit again, or abort it");
    }
}
