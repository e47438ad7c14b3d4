package io.streamwright.examples;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Notifies a job of Ctrl-C or SIGTERM, and delays JVM shutdown until the job has finished. Thread-safe. */
public final class StopSignal implements AutoCloseable {
    /** The maximum time by which shutdown is delayed. */
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final CountDownLatch given = new CountDownLatch(1);
    private final CountDownLatch obeyed = new CountDownLatch(1);
    private final Thread hook = new Thread(this::give, "stop-signal");

    private StopSignal() {}

    /** Returns a signal that fires when JVM shutdown begins. */
    public static StopSignal ofProcess() {
        StopSignal signal = new StopSignal();
        Runtime.getRuntime().addShutdownHook(signal.hook);
        return signal;
    }

    private void give() {
        given.countDown();
        try {
            if (!obeyed.await(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)) {
                System.err.println("the job has not ended in " + PATIENCE.toSeconds() + " s, and is ended");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether the signal has fired. */
    public boolean isGiven() {
        return given.getCount() == 0;
    }

    /** Waits for the signal; returns false on timeout. */
    public boolean await(Duration timeout) throws InterruptedException {
        return given.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Marks the job as finished, which allows the JVM to exit. */
    @Override
    public void close() {
        obeyed.countDown();
        if (!isGiven()) {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException e) {
                // Shutdown has just begun; the hook will return immediately.
            }
        }
    }
}
