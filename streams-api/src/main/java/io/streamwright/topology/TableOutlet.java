package io.streamwright.topology;

import io.streamwright.processor.api.Record;
import java.util.Set;

/** The part of a table's operator that turns the writes of others into updates. Confined to the task's thread. */
public interface TableOutlet<K, V> {
    /**
     * Takes a write, and forwards nothing yet.
     *
     * @param cause has the row's key, and the update's timestamp and headers
     * @param excluded the nodes that must not get the update, from {@link #excludedFor}
     */
    void changed(Record<K, ?> cause, RowChange<K, V> change, Set<String> excluded);

    /**
     * Returns the names of the nodes that a processor's write must not reach.
     *
     * @param writer the processor's name
     * @param responders the names of the processors that have written to the store in response to a record; empty unless this write is such a response
     */
    default Set<String> excludedFor(String writer, Set<String> responders) {
        return Set.of();
    }

    /** Returns whether updates wait for the operator's {@code emitPending()}, and not for {@link #forwardQueued}. */
    default boolean isCached() {
        return false;
    }

    /** Forwards the writes that were taken before this call, unless they are cached. */
    default void forwardQueued() {}
}
