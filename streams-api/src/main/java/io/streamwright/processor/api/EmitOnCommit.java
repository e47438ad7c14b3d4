package io.streamwright.processor.api;

/**
 * A processor that buffers results until its task's transaction commits.
 *
 * <p>A {@link Processor} or {@link FixedKeyProcessor} can also implement this interface to forward one result for many
 * records, such as the last value of each key. On an abort the processor is closed and recreated, so its buffered
 * results are discarded and then recomputed from the reprocessed input.
 *
 * <p>Behind the decorator of a {@link ProcessorWrapper} it is called too, after the decorator if that implements this
 * interface. The decorator must get it from the wrapped supplier on the task's thread, and need not pass the call on.
 * Every instance that it gets is kept, and called, until the decorator is closed.
 *
 * <p>Called on the task's worker thread.
 */
public interface EmitOnCommit {

    /**
     * Forwards all buffered results as part of the current transaction.
     *
     * <p>Called at least once before each commit, upstream processors first, before changelogs and offsets are written. Records may
     * still arrive afterwards, from the {@code emitPending()} of a processor that is not upstream of this one; they
     * stay buffered until the next transaction.
     */
    void emitPending();
}
