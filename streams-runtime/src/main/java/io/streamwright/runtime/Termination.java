package io.streamwright.runtime;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Lets threads wait for the end of an application.
 *
 * <p><b>Rule: {@code close} does not wait for a callback that may be waiting for it.</b> The last state listener may need a lock that the
 * caller holds. And any callback may be in {@code System.exit}, which waits for a shutdown hook that closes the application.
 *
 * <p>Thread-safe. An interrupt ends each wait, and stays set.
 */
final class Termination {
    private static final Duration MAX_WAIT_FOR_LISTENER = Duration.ofSeconds(1);

    /** Also the time that the other threads get for their last commits. */
    private static final Duration EXIT_CHECK_INTERVAL = Duration.ofSeconds(3);

    private final Predicate<Thread> isNeeded;
    private final CountDownLatch ended = new CountDownLatch(1);
    private final CountDownLatch announced = new CountDownLatch(1);

    /** @param isNeeded whether the application cannot end without a thread */
    Termination(Predicate<Thread> isNeeded) {
        this.isNeeded = isNeeded;
    }

    /** Notes that the state is final. */
    void ended() {
        ended.countDown();
    }

    /** Notes that the state listener has returned from the final state. */
    void announced() {
        announced.countDown();
    }

    /** Waits until the application has ended, and briefly for its listener. Returns false if it has not ended in time, or never will. */
    boolean awaitEnd(Duration timeout) {
        Duration left = timeout;
        do {
            Duration step = left.compareTo(EXIT_CHECK_INTERVAL) < 0 ? left : EXIT_CHECK_INTERVAL;
            if (await(ended, step)) {
                await(announced, left.compareTo(MAX_WAIT_FOR_LISTENER) < 0 ? left : MAX_WAIT_FOR_LISTENER);
                return true;
            }
            left = left.minus(step);
        } while (!left.isZero() && !Thread.currentThread().isInterrupted() && !isHeldUpByExit());
        return false;
    }

    /** Waits for the end and for the listener, however long they take. */
    void awaitAnnouncement() {
        await(announced, Duration.ofNanos(Long.MAX_VALUE));
    }

    /** Only its stack shows that a thread is in a call that never returns. */
    private boolean isHeldUpByExit() {
        return Thread.getAllStackTraces().entrySet().stream()
                .anyMatch(thread -> isNeeded.test(thread.getKey())
                        && Arrays.stream(thread.getValue())
                                .anyMatch(frame -> frame.getClassName().equals(Runtime.class.getName())
                                        && frame.getMethodName().equals("exit")));
    }

    private static boolean await(CountDownLatch latch, Duration timeout) {
        try {
            return latch.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
