package io.streamwright.processor.api;

import org.jspecify.annotations.Nullable;

/**
 * Processes the records that reach one node of a topology, one at a time.
 *
 * <p>A processor runs only on its task's worker thread. Its fields are not transactional: on an abort, the engine
 * closes the processor and gets a new one from the supplier. Keep durable state in a store. To buffer results until the
 * commit, also implement {@link EmitOnCommit}.
 */
@FunctionalInterface
public interface Processor<
        KIn extends @Nullable Object,
        VIn extends @Nullable Object,
        KOut extends @Nullable Object,
        VOut extends @Nullable Object> {

    /**
     * Initializes the processor. Called once, after the stores are opened and before the first record.
     *
     * @param context valid until the processor is closed
     */
    default void init(ProcessorContext<KOut, VOut> context) {}

    /** Processes one record. The processor owns the record for the duration of the call and may forward it. */
    void process(Record<KIn, VIn> record);

    /**
     * Releases the processor's resources, other than its stores. Called once. When the task stops or moves cleanly, what it forwards
     * or writes here commits with the task's last input, and an exception aborts that transaction. After a failure, all that is dropped.
     */
    default void close() {}
}
