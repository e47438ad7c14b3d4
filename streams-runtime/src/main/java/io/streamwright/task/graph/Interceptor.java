package io.streamwright.task.graph;

import io.streamwright.processor.api.Record;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Stands before one node for the life of its task, behind any {@link Router}. It keeps its state in stores, so a skip can undo it. */
@FunctionalInterface
public interface Interceptor {
    /** Passes a record, another one or none on to the node. */
    void deliver(
            Record<@Nullable Object, @Nullable Object> record,
            Consumer<Record<@Nullable Object, @Nullable Object>> process);
}
