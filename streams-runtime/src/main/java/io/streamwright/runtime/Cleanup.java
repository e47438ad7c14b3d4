package io.streamwright.runtime;

import io.streamwright.loop.LastSteps;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Closes an application's resources in the reverse order of their opening, also after a failed start. Thread-safe. */
final class Cleanup {
    private final Deque<Runnable> steps = new ArrayDeque<>();

    private boolean hasRun;

    synchronized void add(Runnable close) {
        steps.push(close);
    }

    /** Registers a close action, or runs it at once if the others have already been run. */
    void addOrRun(Runnable close) {
        synchronized (this) {
            if (!hasRun) {
                steps.push(close);
                return;
            }
        }
        close.run();
    }

    /** Runs each registered close action once, newest first, then throws the first failure, if any. */
    void run() {
        List<Runnable> pending;
        synchronized (this) {
            pending = List.copyOf(steps);
            steps.clear();
            hasRun = true;
        }
        LastSteps.take(pending);
    }
}
