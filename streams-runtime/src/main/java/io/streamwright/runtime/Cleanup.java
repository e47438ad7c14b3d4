package io.streamwright.runtime;

import io.streamwright.loop.LastSteps;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Closes an application's resources in the reverse order of their opening, also after a failed start. Thread-safe. */
final class Cleanup {
    private final Deque<Runnable> steps = new ArrayDeque<>();

    synchronized void add(Runnable close) {
        steps.push(close);
    }

    /** Runs each registered close action once, newest first, then throws the first failure, if any. */
    void run() {
        List<Runnable> pending;
        synchronized (this) {
            pending = List.copyOf(steps);
            steps.clear();
        }
        LastSteps.take(pending);
    }
}
