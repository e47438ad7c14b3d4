package io.streamwright.inspector;

import com.google.common.base.Throwables;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs reads of the application on a few threads that are never interrupted, because an interrupt would close any file
 * channel that the read shares with the application. Thread-safe.
 */
final class ReadThreads implements AutoCloseable {
    private static final int THREADS = 2;
    private static final int MAX_WAITING = 8;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final ThreadPoolExecutor pool;

    ReadThreads(ThreadFactory threads) {
        this(threads, THREADS, MAX_WAITING);
    }

    ReadThreads(ThreadFactory threads, int count, int maxWaiting) {
        pool = new ThreadPoolExecutor(
                count, count, 10, TimeUnit.SECONDS, new ArrayBlockingQueue<>(maxWaiting), threads);
        pool.allowCoreThreadTimeOut(true);
    }

    /**
     * Runs a read and waits for its response.
     *
     * @throws HttpError with status 503 if too many reads are waiting, or this one takes too long
     */
    Response call(Callable<Response> read) {
        Future<Response> response = submit(read);
        try {
            return response.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException failed) {
            Throwable cause = failed.getCause();
            if (cause != null) {
                Throwables.throwIfInstanceOf(cause, HttpError.class);
            }
            throw new IllegalStateException("a read of the application failed", failed);
        } catch (TimeoutException late) {
            throw new HttpError(503, "the read did not finish within " + TIMEOUT.toSeconds() + " s; try again");
        } catch (InterruptedException evicted) {
            Thread.currentThread().interrupt();
            throw new HttpError(503, "the request was cancelled; try again");
        } finally {
            response.cancel(false);
        }
    }

    private Future<Response> submit(Callable<Response> read) {
        try {
            return pool.submit(read);
        } catch (RejectedExecutionException full) {
            throw new HttpError(503, "too many requests are waiting; try again");
        }
    }

    @Override
    public void close() {
        pool.shutdown();
    }
}
