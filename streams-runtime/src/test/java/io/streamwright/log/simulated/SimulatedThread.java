package io.streamwright.log.simulated;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.loop.BlockingCalls;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Runs blocking code within a simulation. It has a thread for the sake of its stack, but runs only during {@link #step}, while the test's
 * thread waits. So the seed still decides the order of all events.
 */
public final class SimulatedThread {
    private static final Executor STACKS = new BlockingCalls("simulated");
    private static final ThreadLocal<SimulatedThread> CURRENT = new ThreadLocal<>();

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final Runnable code;

    // The other fields belong to the side that has the turn.
    private final Semaphore ownTurn = new Semaphore(0);
    private final Semaphore testsTurn = new Semaphore(0);

    private BooleanSupplier mayContinue = () -> true;
    private volatile Thread thread; // the test also reads it during a turn that does not end
    private boolean hasBegun;
    private boolean hasEnded;
    private boolean isKilled;
    private Throwable failure;

    public SimulatedThread(Runnable code) {
        this.code = code;
    }

    /** Returns whether the calling code may {@link #await}. */
    public static boolean isCurrent() {
        return CURRENT.get() != null;
    }

    /** Ends the caller's turn, and returns in its first one in which the condition holds. */
    public static void await(BooleanSupplier condition) {
        SimulatedThread self = Objects.requireNonNull(CURRENT.get(), "the test's thread cannot wait");
        if (!self.isKilled) {
            self.mayContinue = condition;
            self.testsTurn.release();
            self.ownTurn.acquireUninterruptibly();
        }
        requireAlive();
    }

    /** Keeps a killed thread from sending requests while it unwinds. */
    public static void requireAlive() {
        if (isCurrent() && CURRENT.get().isKilled) {
            throw new Killed();
        }
    }

    /** Runs the code until it waits, ends or throws. Returns false if it could not continue. */
    public boolean step() {
        if (hasEnded || !mayContinue.getAsBoolean()) {
            return false;
        }
        takeTurn();
        if (failure != null) {
            Throwables.throwIfUnchecked(failure);
        }
        return true;
    }

    private void takeTurn() {
        if (hasBegun) {
            ownTurn.release();
        } else {
            hasBegun = true;
            STACKS.execute(this::run);
        }
        while (!Uninterruptibles.tryAcquireUninterruptibly(testsTurn, PATIENCE)) {
            if (thread != null && thread.getState() == Thread.State.BLOCKED) {
                throw new AssertionError("the holder of a lock has no turn: " + List.of(thread.getStackTrace()));
            }
        }
    }

    /** Returns whether the code waits while it holds the monitor of an object of some class. */
    public boolean holdsLockOf(Class<?> type) {
        return hasBegun
                && !hasEnded
                && Stream.of(ManagementFactory.getThreadMXBean()
                                .getThreadInfo(new long[] {thread.threadId()}, true, false)[0]
                                .getLockedMonitors())
                        .anyMatch(monitor -> monitor.getClassName().equals(type.getName()));
    }

    private void run() {
        SimulatedThread caller = CURRENT.get();
        CURRENT.set(this);
        thread = Thread.currentThread();
        try {
            code.run();
        } catch (RuntimeException | Error thrown) {
            failure = thrown;
        } finally {
            CURRENT.set(caller);
            hasEnded = true;
            testsTurn.release();
        }
    }

    public boolean hasEnded() {
        return hasEnded;
    }

    /** Ends the code where it waits or at its first request, as the end of its process would. */
    public void kill() {
        isKilled = true;
        if (!hasBegun) {
            hasBegun = true;
            run(); // it cannot wait, and may need the locks of the caller
        } else if (!hasEnded) {
            takeTurn();
        }
    }

    private static final class Killed extends Error {}
}
