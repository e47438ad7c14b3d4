package io.streamwright.loop;

import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A thread pool that runs blocking calls for event loops, one thread per call.
 *
 * <p>The pool needs no limit, because each caller has at most one call in flight. Thread-safe.
 */
public final class BlockingCalls implements Executor, AutoCloseable {
    private static final long IDLE_SECONDS = 10;

    private final ThreadPoolExecutor pool;

    /** Creates an empty pool whose thread names start with {@code name}. */
    public BlockingCalls(String name) {
        AtomicInteger number = new AtomicInteger();
        pool = new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), call -> {
                    Thread thread = new Thread(call, name + "-" + number.incrementAndGet());
                    thread.setDaemon(true);
                    return thread;
                });
    }

    /**
     * Runs a call on a pool thread.
     *
     * @throws java.util.concurrent.RejectedExecutionException if the pool is closed
     */
    @Override
    public void execute(Runnable call) {
        pool.execute(call);
    }

    /** Rejects new calls and lets running ones finish. */
    @Override
    public void close() {
        pool.shutdown();
    }
}
