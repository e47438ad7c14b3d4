package io.streamwright.task.graph;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** What the operators of all tasks of an instance share: their limits, and threads for blocking calls. Thread-safe. */
public final class SharedWork {
    private final Map<String, Object> byNode = new ConcurrentHashMap<>();
    private final Executor blockingCalls;

    public SharedWork(Executor blockingCalls) {
        this.blockingCalls = blockingCalls;
    }

    /** Returns the shared state of an instance that gives each blocking call a virtual thread. */
    public static SharedWork withThreads() {
        return new SharedWork(
                call -> Thread.ofVirtual().name("streamwright-call").start(call));
    }

    <T> T of(String node, Class<T> type, Supplier<T> factory) {
        return type.cast(byNode.computeIfAbsent(node, any -> factory.get()));
    }

    public Executor blockingCalls() {
        return blockingCalls;
    }
}
