package io.streamwright.testing;

import io.streamwright.log.LogErrors;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;

/** A handle to a fault injected into a {@link FaultyLog}, used to await, release or disarm it. Thread-safe. */
public final class Fault {
    /** Limits how long a call blocks if the test never releases it. */
    private static final Duration LONGEST_HOLD = Duration.ofMinutes(5);

    private final FaultPoint point;
    private final FaultAction action;
    private final CompletableFuture<@Nullable Void> released = new CompletableFuture<>();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    // Guarded by the lock.
    private int skipped;
    private int fired;
    private boolean disarmed;

    /** The next exception, if it had to be created early to find out its type. */
    private @Nullable RuntimeException upcoming;

    Fault(FaultPoint point, FaultAction action) {
        this.point = point;
        this.action = action;
        if (!action.holds()) {
            released.complete(null);
        }
    }

    /** Returns the number of calls that have triggered this fault. */
    public int fired() {
        lock.lock();
        try {
            return fired;
        } finally {
            lock.unlock();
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
    public void awaitFired(int times, Duration timeout) throws InterruptedException {
        lock.lock();
        try {
            long leftNanos = timeout.toNanos();
            while (fired < times) {
                if (leftNanos <= 0) {
                    throw new AssertionError("fault at " + point + " fired " + fired + " times in " + timeout + ", not "
                            + times + " times");
                }
                leftNanos = changed.awaitNanos(leftNanos);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Unblocks the calls held by this fault, if any, and stops holding later ones. */
    public void release() {
        released.complete(null);
    }

    /** Stops this fault from firing. Calls that are already held stay blocked until {@link #release}. */
    public void disarm() {
        lock.lock();
        try {
            disarmed = true;
        } finally {
            lock.unlock();
        }
    }

    boolean isAfterEffect() {
        return point.afterEffect();
    }

    boolean hasRecordCondition() {
        return point.record() != null;
    }

    boolean isAbout(String transactionalId, ProducerRecord<byte[], byte[]> record) {
        return point.isAbout(transactionalId, record);
    }

    boolean fails() {
        return action.failure() != null;
    }

    boolean isAt(Invocation call) {
        return point.isAt(call, this);
    }

    /** Returns whether the fault would next fail an append with an exception that concerns only its record. */
    boolean rejectsOneRecord() {
        Supplier<? extends RuntimeException> failure = action.failure();
        lock.lock();
        try {
            if (point.call() != LogCall.APPEND || failure == null || disarmed || fired >= point.times()) {
                return false;
            }
            upcoming = upcoming == null ? failure.get() : upcoming;
            return LogErrors.rejectsOneRecord(upcoming);
        } finally {
            lock.unlock();
        }
    }

    /** Counts a matching call and returns whether it triggers the fault. */
    boolean strikes() {
        lock.lock();
        try {
            if (disarmed || fired >= point.times()) {
                return false;
            }
            if (skipped < point.skip()) {
                skipped++;
                return false;
            }
            fired++;
            changed.signalAll();
            return true;
        } finally {
            lock.unlock();
        }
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
        action.action().run();
        Supplier<? extends RuntimeException> failure = action.failure();
        if (failure != null) {
            throw takeUpcoming().orElseGet(failure);
        }
    }

    private Optional<RuntimeException> takeUpcoming() {
        lock.lock();
        try {
            Optional<RuntimeException> taken = Optional.ofNullable(upcoming);
            upcoming = null;
            return taken;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public String toString() {
        return "fault at " + point + " fired=" + fired();
    }
}
