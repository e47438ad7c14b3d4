package io.streamwright.store.memory;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Monitor;
import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.loop.BlockingCalls;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;

/**
 * Bounds the bytes that background threads write at once, since RocksDB copies each batch twice before a flush can free it.
 *
 * <p><b>Rule: a batch waits for its turn only while no worker waits for the batch.</b> So each worker can add one batch to the bound.
 * The wait also has a time limit, so that a full or slow disk does not keep the commits of other tasks in memory.
 *
 * <p>The batches of all tasks share as few threads as their turns need. glibc gives each thread an arena, and keeps free memory of twice
 * the largest batch at the end of each, where trimming does not reach it. Thread-safe.
 */
final class WriteTurns {
    private final long maxBytes;
    private final Duration maxWait;
    private final Monitor monitor = new Monitor();
    private final Executor writers = new BlockingCalls("streamwright-state-writer");
    private long runningBytes;

    WriteTurns(long maxBytes, Duration maxWait) {
        this.maxBytes = maxBytes;
        this.maxWait = maxWait;
    }

    Turn turnFor(long batchBytes) {
        return new Turn(Math.min(batchBytes, maxBytes));
    }

    private void change(Runnable change) {
        monitor.enter();
        try {
            change.run();
        } finally {
            monitor.leave();
        }
    }

    /** The turn of one batch. */
    final class Turn {
        private final long bytes;
        private boolean isAwaited;

        private Turn(long bytes) {
            this.bytes = bytes;
        }

        void run(Runnable write) {
            change(() -> {
                boolean _ = monitor.waitForUninterruptibly(
                        monitor.newGuard(() -> isAwaited || runningBytes + bytes <= maxBytes), maxWait);
                runningBytes += bytes;
            });
            try {
                var written = new FutureTask<>(write, true);
                writers.execute(written);
                Uninterruptibles.getUninterruptibly(written);
            } catch (ExecutionException failure) {
                Throwables.throwIfUnchecked(Objects.requireNonNull(failure.getCause()));
                throw new IllegalStateException(failure);
            } finally {
                change(() -> runningBytes -= bytes);
            }
        }

        /** Lets the batch start at once. */
        void hurry() {
            change(() -> isAwaited = true);
        }
    }
}
