package io.streamwright.topology;

/** A processor context that counts cached table updates, so that its task can flush them before they become too many. */
public interface CacheAccounting {
    /** Counts an update that the processor's next {@code emitPending()} forwards. That call may precede the commit. */
    void countCachedUpdate();
}
