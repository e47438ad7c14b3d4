package io.streamwright.loop;

import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs the blocking calls of one operator or sink, each at once.
 *
 * <p><b>Rule:</b> these calls do not depend on the carriers of virtual threads. The JVM has one carrier for each processor, and a call keeps
 * it while it computes or is in native code, as when SQLite waits for a lock. So each operator has its own platform threads. Only calls
 * beyond {@value #MAX_PLATFORM_THREADS} at a time get virtual ones, which need less memory.
 *
 * <p>Idle threads end, so there is nothing to close. Thread-safe.
 */
public final class OperatorThreads implements Executor {
    private static final int MAX_PLATFORM_THREADS = 256;
    private static final long IDLE_SECONDS = 1;

    private final ThreadPoolExecutor pool;

    /** Creates an empty pool whose threads have this name. */
    public OperatorThreads(String name) {
        pool = new ThreadPoolExecutor(
                0,
                MAX_PLATFORM_THREADS,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                Thread.ofPlatform().name(name).daemon().factory(),
                (call, _) -> Thread.ofVirtual().name(name).start(call));
    }

    @Override
    public void execute(Runnable call) {
        pool.execute(call);
    }
}
