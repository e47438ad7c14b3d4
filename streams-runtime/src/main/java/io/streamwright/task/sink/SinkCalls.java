package io.streamwright.task.sink;

import io.streamwright.bytes.HeapShare;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Shares a bounded number of threads, and of buffered bytes, among the tasks of one sink. Thread-safe. */
final class SinkCalls {
    private static final long BUFFER_BYTES = HeapShare.SINK_BATCHES.bytes();
    private static final long MAX_BUFFER_BYTES_PER_TASK = 4L << 20;

    private final Executor threads;
    private final int concurrency;
    private final AtomicInteger tasks = new AtomicInteger();

    /** Bounded, because each task has one call at a time and the calls of closed tasks do nothing. */
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    private int running;

    SinkCalls(Executor threads, int concurrency) {
        if (concurrency < 1) {
            throw new IllegalArgumentException("the concurrency of a sink must be at least 1, but is " + concurrency);
        }
        this.threads = threads;
        this.concurrency = concurrency;
    }

    void taskOpened() {
        tasks.incrementAndGet();
    }

    void taskClosed() {
        tasks.decrementAndGet();
    }

    /** Returns the size at which a task's unwritten records stop its input. */
    long bufferBytes() {
        return Math.min(MAX_BUFFER_BYTES_PER_TASK, BUFFER_BYTES / Math.max(1, tasks.get()));
    }

    /** Runs a call after those that were submitted before it have started. */
    <T> CompletableFuture<T> submit(Supplier<T> call) {
        var result = new CompletableFuture<T>();
        execute(() -> complete(result, call));
        return result;
    }

    /** As {@link #submit}, for a call that handles its own errors. */
    void execute(Runnable call) {
        if (enqueue(call)) {
            threads.execute(this::runWaiting);
        }
    }

    private static <T> void complete(CompletableFuture<T> result, Supplier<T> call) {
        try {
            result.complete(call.get());
        } catch (Throwable e) {
            result.completeExceptionally(e);
        }
    }

    /** Returns whether another thread is needed. */
    private synchronized boolean enqueue(Runnable call) {
        waiting.add(call);
        if (running == concurrency) {
            return false;
        }
        running++;
        return true;
    }

    private void runWaiting() {
        for (Runnable call = next(); call != null; call = next()) {
            call.run();
        }
    }

    private synchronized @Nullable Runnable next() {
        Runnable call = waiting.poll();
        if (call == null) {
            running--;
        }
        return call;
    }
}
