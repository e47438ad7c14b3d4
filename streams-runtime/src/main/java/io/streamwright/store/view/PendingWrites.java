package io.streamwright.store.view;

import java.time.Duration;
import java.util.function.Predicate;

/** One transaction's writes to one store, until queries can read their outcome. Thread-safe. */
public interface PendingWrites {
    /** Returns whether the keys that were written so far pass a test. Also true if they can no longer be read. */
    boolean match(Predicate<WrittenKeys> test);

    /** Returns whether the transaction has not begun to commit. For the task's thread. */
    boolean isOpen();

    /** Returns whether the transaction has committed or was rolled back. */
    boolean isDecided();

    /** Waits for {@link #isDecided}, and returns it. */
    boolean awaitDecision(Duration timeout) throws InterruptedException;
}
