package io.streamwright.examples;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Notifies a job of Ctrl-C or SIGTERM, and delays JVM shutdown until the job has finished. Thread-safe. */
public final class StopSignal implements AutoCloseable {
    /** The maximum time by which shutdown is delayed. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final CountDownLatch fired = new CountDownLatch(1);
    private final CountDownLatch finished = new CountDownLatch(1);
    private final Thread hook = new Thread(this::fire, "stop-signal");

    private StopSignal() {}

    /** Returns a signal that fires when JVM shutdown begins. */
    public static StopSignal ofProcess() {
        StopSignal signal = new StopSignal();
        Runtime.getRuntime().addShutdownHook(signal.hook);
        return signal;
    }

    private void fire() {
        fired.countDown();
        try {
            if (!finished.await(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                System.err.println("the job did not stop within " + TIMEOUT.toSeconds() + " s; exiting");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether the signal has fired. */
    public boolean hasFired() {
        return fired.getCount() == 0;
    }

    public void await() throws InterruptedException {
        fired.await();
    }

    /** Waits for the signal; returns false on timeout. */
    public boolean await(Duration timeout) throws InterruptedException {
        return fired.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Marks the job as finished, which allows the JVM to exit. */
    @Override
    public void close() {
        finished.countDown();
        if (!hasFired()) {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException e) {
                // Shutdown has just begun; the hook will return immediately.
            }
        }
    }
}
