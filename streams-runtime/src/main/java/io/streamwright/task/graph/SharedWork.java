package io.streamwright.task.graph;

import com.google.common.base.Suppliers;
import io.streamwright.loop.BlockingCalls;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** What the operators of all tasks of an instance share: their limits, and threads for blocking calls. Thread-safe. */
public final class SharedWork {
    /** Its threads end when they are idle, so it needs no closing. */
    private static final Supplier<Executor> THREADS =
            Suppliers.memoize(() -> BlockingCalls.onVirtualThreads("streamwright-call"));

    private final Map<String, Object> byNode = new ConcurrentHashMap<>();
    private final boolean hasThreads;

    /** Creates the shared state. Without threads, blocking calls run on the task's thread. */
    public SharedWork(boolean hasThreads) {
        this.hasThreads = hasThreads;
    }

    <T> T of(String node, Class<T> type, Supplier<T> factory) {
        return type.cast(byNode.computeIfAbsent(node, any -> factory.get()));
    }

    Executor blockingCalls() {
        return hasThreads ? THREADS.get() : Runnable::run;
    }
}
