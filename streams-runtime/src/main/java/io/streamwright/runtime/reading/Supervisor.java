package io.streamwright.runtime.reading;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Receives reports from the application's threads when they are ready, fail or end. Thread-safe.
 *
 * <p>The default methods suit the test driver, which has no threads or state transitions.
 */
public interface Supervisor {
    /** Calls the uncaught exception handler. Returns true to retry; otherwise the application is shutting down. */
    boolean shouldRetry(RuntimeException failure);

    /** Shuts the application down without calling the uncaught exception handler. */
    void shutDown(RuntimeException failure);

    /** Calls the uncaught exception handler, and shuts the application down regardless of its response. */
    default void fatal(RuntimeException failure) {
        if (shouldRetry(failure)) {
            shutDown(failure);
        }
    }

    /** Returns whether the application is running or rebalancing. */
    default boolean isActive() {
        return true;
    }

    /** Returns a future that completes when the shutdown begins. */
    default CompletableFuture<?> shutdownBegun() {
        return new CompletableFuture<>();
    }

    /** Returns whether the user has paused the application. */
    default boolean isPaused() {
        return false;
    }

    /** Registers a thread during startup. The application waits for it to be {@link #ready}, and later to end. */
    default void addInitialThread(String name) {}

    /**
     * Registers a thread that is added after startup, so that a shutdown waits for it to end. Returns false if the
     * application is already shutting down.
     */
    default boolean tryAddThread(String name) {
        return true;
    }

    /** Unregisters a thread that has released its resources. The last one completes the shutdown. */
    default void threadEnded(String name, @Nullable RuntimeException failure) {}

    /**
     * Moves the application to {@code REBALANCING}, and keeps it there until {@link #ready} is called with each of
     * {@code names}. The caller may hold a lock: the state listener is called on another thread.
     *
     * @param names labels of the work to wait for, such as the ids of tasks that are opening
     */
    default void rebalanceUntilReady(Set<String> names) {}

    /**
     * Marks the named thread, task or assignment as ready. The application leaves {@code REBALANCING} once all are
     * ready.
     */
    default void ready(String name) {}

    /** Like {@link #ready}, for a caller that may hold a lock: the state listener is called on another thread. */
    default void done(String name) {
        ready(name);
    }
}
