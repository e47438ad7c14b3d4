package io.streamwright.loop;

import org.apache.kafka.common.errors.InterruptException;

/** Sleeps, for threads that can block without delaying other work. */
public final class Pause {
    private Pause() {}

    /**
     * Sleeps for the given time.
     *
     * @throws InterruptException if the thread is interrupted; the interrupt status stays set
     */
    public static void forMs(long waitMs) {
        try {
            Thread.sleep(waitMs);
        } catch (InterruptedException interrupt) {
            throw new InterruptException(interrupt); // restores the interrupt status
        }
    }
}
