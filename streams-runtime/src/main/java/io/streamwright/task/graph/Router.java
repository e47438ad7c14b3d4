package io.streamwright.task.graph;

import io.streamwright.processor.api.Record;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Stands between a task's nodes and their records. Confined to the task's thread. */
public interface Router {

    /** Passes a record on to a node, unless it is not meant for that node. */
    void deliver(
            String node,
            Record<@Nullable Object, @Nullable Object> record,
            Consumer<Record<@Nullable Object, @Nullable Object>> process);

    /** Wraps work that a node postpones, so that its results are routed as they would be now. */
    Runnable withPresentRoute(Runnable work);
}
