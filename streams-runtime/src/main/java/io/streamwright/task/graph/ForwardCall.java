package io.streamwright.task.graph;

import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a processor's running call of {@code forward}, so that downstream nodes can postpone work until the record has
 * been passed to all of its children.
 *
 * <p>Confined to the task's thread.
 */
final class ForwardCall {
    private final NavigableMap<Integer, Runnable> deferred = new TreeMap<>();
    private Consumer<Object> watch = _ -> {};
    private boolean active;

    /** Tells a listener the key of each record, once the record and the postponed work are done. */
    void watch(Consumer<Object> listener) {
        watch = watch.andThen(listener);
    }

    /**
     * Delivers a record, and then runs the postponed work, upstream nodes first. That work may postpone more for nodes
     * further downstream. A failure discards the rest.
     */
    void run(@Nullable Object key, Runnable delivery) {
        active = true;
        try {
            delivery.run();
            while (!deferred.isEmpty()) {
                deferred.pollFirstEntry().getValue().run();
            }
        } finally {
            active = false;
            deferred.clear();
        }
        if (key != null) {
            watch.accept(key);
        }
    }

    /**
     * Postpones {@code work} to the end of the running {@code forward} call. Returns false, and keeps nothing, if no
     * call is running.
     *
     * @param position the index of the requesting node in the sub-topology; work with a lower index runs first
     */
    boolean defer(int position, Runnable work) {
        if (active) {
            deferred.put(position, work);
        }
        return active;
    }
}
