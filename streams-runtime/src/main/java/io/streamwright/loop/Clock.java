package io.streamwright.loop;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.InterruptException;

/** A source of time. Thread-safe. */
public interface Clock {

    /** Returns wall-clock milliseconds since the epoch, for timestamps. Not monotonic. */
    long nowMs();

    /** Returns monotonic nanoseconds since an arbitrary origin, for measuring durations. */
    long nanoTime();

    /** Returns {@link #nanoTime} in milliseconds. */
    default long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime());
    }

    /** Blocks the calling thread for a time, as {@link Pause#forMs} does. */
    default void sleep(long durationMs) {
        Pause.forMs(durationMs);
    }

    /**
     * Blocks the calling thread until an event has completed in any way, for at most a time.
     *
     * @throws InterruptException if the thread is interrupted; the interrupt status stays set
     */
    default void await(CompletableFuture<?> event, long maxMs) {
        var completed = new CountDownLatch(1);
        var _ = event.whenComplete((_, _) -> completed.countDown());
        try {
            boolean _ = completed.await(maxMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupt) {
            throw new InterruptException(interrupt);
        }
    }

    /** Returns the system clock. */
    static Clock system() {
        return SystemClock.INSTANCE;
    }
}
