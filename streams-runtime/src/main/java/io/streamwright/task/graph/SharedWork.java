package io.streamwright.task.graph;

import io.streamwright.loop.OperatorThreads;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** What the operators of all tasks of an instance share: their limits, and threads for blocking calls. Thread-safe. */
public final class SharedWork {
    private final Map<String, Object> byNode = new ConcurrentHashMap<>();
    private final Map<String, Executor> callsByNode = new ConcurrentHashMap<>();
    private final Function<String, Executor> newCalls;

    /** Creates the shared state of an instance that runs all blocking calls on one executor. */
    public SharedWork(Executor blockingCalls) {
        this.newCalls = _ -> blockingCalls;
    }

    private SharedWork() {
        this.newCalls = node -> new OperatorThreads("streamwright-call-" + node);
    }

    /** Returns the shared state of an instance in which each operator has its own threads for blocking calls. */
    public static SharedWork withThreads() {
        return new SharedWork();
    }

    <T> T of(String node, Class<T> type, Supplier<T> factory) {
        return type.cast(byNode.computeIfAbsent(node, _ -> factory.get()));
    }

    /** Returns the executor of one operator or sink. */
    public Executor blockingCalls(String node) {
        return callsByNode.computeIfAbsent(node, newCalls);
    }
}
