package io.streamwright.task.input;

import com.google.common.util.concurrent.Futures;
import java.util.concurrent.Future;
import java.util.function.Supplier;

/** What commands have asked of the tasks of one instance. Thread-safe: each field is replaced as a whole. */
public final class InputControl {
    private volatile InputLimits limits = InputLimits.NONE;
    private volatile long pausedUntilMs = Long.MIN_VALUE;
    private volatile Supplier<Future<?>> refresher = Futures::immediateVoidFuture;

    public InputLimits limits() {
        return limits;
    }

    public void limit(InputLimits next) {
        limits = next;
    }

    public boolean isPaused(long monotonicMs) {
        return monotonicMs < pausedUntilMs;
    }

    public void pauseUntil(long monotonicMs) {
        pausedUntilMs = monotonicMs;
    }

    /** Returns a result that is done when all requests that were made before this call apply. */
    public Future<?> refresh() {
        return refresher.get();
    }

    public void refreshWith(Supplier<Future<?>> source) {
        refresher = source;
    }
}
