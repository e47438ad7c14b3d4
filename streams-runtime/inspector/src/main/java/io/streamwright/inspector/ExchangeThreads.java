package io.streamwright.inspector;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs HTTP exchanges on a bounded number of threads, which stalled clients cannot use up.
 *
 * <p>The JDK's server reads requests and writes responses with blocking calls that have no timeout. So an exchange that
 * takes the last thread interrupts the oldest one, which closes that connection. Thread-safe.
 */
final class ExchangeThreads implements Executor, AutoCloseable {
    static final int MAX_THREADS = 32;

    /** Beyond this number of waiting exchanges, the server closes new connections. */
    private static final int MAX_WAITING = 1024;

    private final ThreadPoolExecutor pool;

    /** The threads in an exchange, oldest first. Its lock ensures that an interrupt cannot hit a later exchange. */
    private final Deque<Thread> busy = new ArrayDeque<>();

    ExchangeThreads(ThreadFactory threads) {
        pool = new ThreadPoolExecutor(
                MAX_THREADS, MAX_THREADS, 10, TimeUnit.SECONDS, new ArrayBlockingQueue<>(MAX_WAITING), threads);
        pool.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable exchange) {
        pool.execute(() -> {
            enter();
            try {
                exchange.run();
            } finally {
                leave();
            }
        });
    }

    private void enter() {
        synchronized (busy) {
            busy.add(Thread.currentThread());
            if (busy.size() == MAX_THREADS) {
                busy.remove().interrupt();
            }
        }
    }

    private void leave() {
        synchronized (busy) {
            busy.remove(Thread.currentThread());
        }
    }

    @Override
    public void close() {
        pool.shutdownNow();
    }
}
