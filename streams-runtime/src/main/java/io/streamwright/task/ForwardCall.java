package io.streamwright.task;

import java.util.NavigableMap;
import java.util.TreeMap;

/** A node's current call of {@code forward}, with the work that descendants have deferred to its end. Owner: the task. */
final class ForwardCall {
    private final NavigableMap<Integer, Runnable> deferred = new TreeMap<>();
    private boolean active;

    void begin() {
        active = true;
    }

    /** Defers work for the node at a position of the topology. Returns false if no call is active. */
    boolean defer(int position, Runnable work) {
        if (active) {
            deferred.put(position, work);
        }
        return active;
    }

    /** Runs the deferred work, upstream first. It may defer more for nodes further down. */
    void runDeferred() {
        while (!deferred.isEmpty()) {
            deferred.pollFirstEntry().getValue().run();
        }
    }

    /** Ends the call. Work is left only after a failure, which rewinds the task. */
    void end() {
        active = false;
        if (!deferred.isEmpty()) {
            deferred.clear();
        }
    }
}
