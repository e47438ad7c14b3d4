package io.streamwright.testing;

import io.streamwright.log.client.LogErrors;
import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;

/** A handle to a fault injected into a {@link FaultyLog}, used to await, release or disarm it. Thread-safe. */
public final class Fault {
    /** Limits how long a call blocks if the test never releases it. */
    private static final Duration LONGEST_HOLD = Duration.ofMinutes(5);

    private final FaultPoint point;
    private final Runnable action;
    private final @Nullable Supplier<? extends RuntimeException> failure;
    private final CompletableFuture<@Nullable Void> released = new CompletableFuture<>();
    // Guarded by this.
    private final SeenCalls seen;
    private int skipped;
    private int fired;
    private boolean disarmed;

    /** The next exception, if it had to be created early to find out its type. */
    private @Nullable RuntimeException upcoming;

    /**
     * Creates a fault.
     *
     * @param holds whether a call first blocks until the fault is released
     * @param action runs after any hold
     * @param failure supplies the exception to throw; null if the call proceeds
     */
    Fault(FaultPoint point, boolean holds, Runnable action, @Nullable Supplier<? extends RuntimeException> failure) {
        this.point = point;
        this.seen = new SeenCalls(point);
        this.action = action;
        this.failure = failure;
        if (!holds) {
            released.complete(null);
        }
    }

    /** Returns the number of calls that have triggered this fault. */
    public synchronized int fired() {
        return fired;
    }

    /**
     * Asserts that a call has triggered this fault. It does not wait, unlike {@link #awaitFired}.
     *
     * @throws AssertionError if none has, with the calls that were made instead
     */
    public synchronized void assertFired() {
        if (fired == 0) {
            throw new AssertionError(neverFired());
        }
    }

    /**
     * Waits until a call has triggered this fault. A held call counts as soon as it starts waiting.
     *
     * @throws AssertionError if the timeout elapses first
     */
    public void awaitFired(Duration timeout) throws InterruptedException {
        awaitFired(1, timeout);
    }

    /**
     * Waits until at least {@code times} calls have triggered this fault.
     *
     * @throws AssertionError if the timeout elapses first
     */
    public synchronized void awaitFired(int times, Duration timeout) throws InterruptedException {
        long deadlineNanos = Clock.system().nanoTime() + timeout.toNanos();
        while (fired < times) {
            long leftNanos = deadlineNanos - Clock.system().nanoTime();
            if (leftNanos <= 0) {
                throw new AssertionError("fault at " + point + " fired " + fired + " times in " + timeout + ", not "
                        + times + " times. " + seenCalls());
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
        }
    }

    /** Unblocks the calls held by this fault, if any, and stops holding later ones. */
    public void release() {
        released.complete(null);
    }

    /** Stops this fault from firing. Calls that are already held stay blocked until {@link #release}. */
    public synchronized void disarm() {
        disarmed = true;
    }

    FaultPoint point() {
        return point;
    }

    boolean fails() {
        return failure != null;
    }

    /** Returns whether the fault would next fail an append with an exception that concerns only its record. */
    synchronized boolean rejectsOneRecord() {
        if (point.call() != LogCall.APPEND || failure == null || disarmed || fired >= point.times()) {
            return false;
        }
        upcoming = upcoming == null ? failure.get() : upcoming;
        return LogErrors.rejectsOneRecord(upcoming);
    }

    /** Notes any call of the log, matching or not. */
    synchronized void see(Invocation call) {
        if (!disarmed) {
            seen.add(call);
        }
    }

    String neverFired() {
        return "fault at " + point + " never fired. " + seenCalls();
    }

    private synchronized String seenCalls() {
        return "While it was armed, the log saw " + seen
                + (skipped == 0 ? "" : ", and skip(" + point.skip() + ") let " + skipped + " pass");
    }

    /** Counts a matching call and returns whether it triggers the fault. */
    synchronized boolean strikes() {
        if (disarmed || fired >= point.times()) {
            return false;
        }
        if (skipped < point.skip()) {
            skipped++;
            return false;
        }
        fired++;
        notifyAll();
        return true;
    }

    CompletableFuture<@Nullable Void> released() {
        return released;
    }

    /**
     * Blocks until the fault is released.
     *
     * @throws InterruptException if the thread is interrupted, as a real log call would
     */
    void hold() {
        try {
            released.get(LONGEST_HOLD.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            throw new InterruptException(e); // also restores the interrupt flag
        } catch (TimeoutException e) {
            throw new IllegalStateException("fault at " + point + " was not released within " + LONGEST_HOLD, e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("fault at " + point + " cannot be released", e);
        }
    }

    /** Runs the fault's action, then throws its exception if it has one. */
    void act() {
        action.run();
        if (failure != null) {
            throw takeUpcoming().orElseGet(failure);
        }
    }

    private synchronized Optional<RuntimeException> takeUpcoming() {
        Optional<RuntimeException> taken = Optional.ofNullable(upcoming);
        upcoming = null;
        return taken;
    }

    @Override
    public String toString() {
        return "fault at " + point + " fired=" + fired();
    }
}
