package io.streamwright.processor;

/** A handle for cancelling a scheduled punctuation. Use it only on the task's worker thread. */
@FunctionalInterface
public interface Cancellable {

    /** Cancels all future calls of the punctuator. Idempotent. */
    void cancel();
}
