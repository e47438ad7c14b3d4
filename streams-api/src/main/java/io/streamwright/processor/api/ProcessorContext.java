package io.streamwright.processor.api;

import org.jspecify.annotations.Nullable;

/**
 * The context through which a {@link Processor} forwards records and accesses its task.
 *
 * <p>Use it only on the task's worker thread.
 */
public interface ProcessorContext<KForward extends @Nullable Object, VForward extends @Nullable Object>
        extends ProcessingContext {

    /** Forwards a record to all child nodes, which process it before this method returns. */
    <K extends KForward, V extends VForward> void forward(Record<K, V> record);

    /**
     * Forwards a record to the named child node.
     *
     * @throws io.streamwright.errors.StreamsException if the processor has no such child
     */
    <K extends KForward, V extends VForward> void forward(Record<K, V> record, String childName);
}
