package io.streamwright.task.graph;

import io.streamwright.processor.api.Record;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps records from some nodes, unless they come through an exempt node. Confined to the task's thread. */
final class Gates implements Router {
    private final Set<String> gates;
    private final Set<String> exempt;
    private final Supplier<@Nullable Router> next;

    /** The number of exempt nodes that the present record has passed. */
    private int depth;

    /** Takes the router that gets the records which pass. It can change while they do. */
    Gates(Set<String> gates, Set<String> exempt, Supplier<@Nullable Router> next) {
        this.gates = gates;
        this.exempt = exempt;
        this.next = next;
    }

    boolean concerns(String node) {
        return gates.contains(node) || exempt.contains(node);
    }

    @Override
    public void deliver(
            String node,
            Record<@Nullable Object, @Nullable Object> record,
            Consumer<Record<@Nullable Object, @Nullable Object>> process) {
        if (depth == 0 && gates.contains(node)) {
            return;
        }
        Router router = next.get();
        depth++;
        try {
            if (router == null) {
                process.accept(record);
            } else {
                router.deliver(node, record, process);
            }
        } finally {
            depth--;
        }
    }

    @Override
    public Runnable withPresentRoute(Runnable work) {
        Router router = next.get();
        return router == null ? work : router.withPresentRoute(work);
    }
}
