package io.streamwright.task.input;

import com.google.common.util.concurrent.Futures;
import java.util.concurrent.Future;
import java.util.function.Supplier;

/** What holds back the tasks of one instance. Thread-safe: each field is replaced as a whole, and a lock orders the changes of limits. */
public final class InputControl {
    private InputLimits requested = InputLimits.NONE;
    private volatile InputLimits ofShadow = InputLimits.NONE;
    private volatile InputLimits limits = InputLimits.NONE;
    private volatile boolean isLive;
    private volatile long pausedUntilMs = Long.MIN_VALUE;
    private volatile Supplier<Future<?>> refresher = Futures::immediateVoidFuture;

    public InputLimits limits() {
        return limits;
    }

    /** Sets the limits that commands have asked for. */
    public synchronized void limit(InputLimits next) {
        requested = next;
        limits = requested.within(ofShadow);
    }

    /** Sets how far the original of a shadow has read. */
    public synchronized void limitShadow(InputLimits next) {
        ofShadow = isLive ? InputLimits.NONE : next;
        limits = requested.within(ofShadow);
    }

    /** Lets a shadow write the real outputs and pass its original, for good. */
    public synchronized void goLive() {
        isLive = true;
        limitShadow(InputLimits.NONE);
    }

    /** Returns whether the application was a shadow, and has taken over. */
    public boolean isLive() {
        return isLive;
    }

    public boolean isShadow() {
        return !ofShadow.equals(InputLimits.NONE);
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
