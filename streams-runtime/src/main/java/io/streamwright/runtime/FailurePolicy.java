package io.streamwright.runtime;

import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;

/** Decides what a task's failure means for the application. Thread-safe. */
interface FailurePolicy {

    /**
     * Calls the uncaught exception handler, or applies the default if there is none.
     *
     * @return {@code REPLACE_THREAD} if the task should retry; otherwise shutdown has begun
     */
    StreamThreadExceptionResponse judge(RuntimeException failure);

    /** Shuts the application down after an unrecoverable failure. */
    void shutDown(RuntimeException cause);
}
