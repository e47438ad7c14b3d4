package io.streamwright.processor.api;

import org.jspecify.annotations.Nullable;

/**
 * A processor that cannot change record keys, so its output needs no repartitioning (KIP-820).
 *
 * <p>Like a {@link Processor}, it runs only on its task's worker thread, and is closed and replaced by a new instance
 * when a transaction aborts. Keep durable state in a store.
 */
@FunctionalInterface
public interface FixedKeyProcessor<
        KIn extends @Nullable Object, VIn extends @Nullable Object, VOut extends @Nullable Object> {

    /**
     * Initializes the processor. Called once, after the stores are opened and before the first record.
     *
     * @param context valid until the processor is closed
     */
    default void init(FixedKeyProcessorContext<KIn, VOut> context) {}

    /** Processes one record. The processor owns the record for the duration of the call and may forward it. */
    void process(FixedKeyRecord<KIn, VIn> record);

    /**
     * Releases the processor's resources, other than its stores. Called once. When the task stops or moves cleanly, what it forwards
     * or writes here commits with the task's last input, and an exception aborts that transaction. After a failure, all that is dropped.
     */
    default void close() {}
}
