package io.streamwright.loop;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/** Wakes one waiting thread. A signal that is raised while it does not wait ends its next wait. Thread-safe. */
public final class Signal {
    private final BlockingQueue<Boolean> raised = new ArrayBlockingQueue<>(1);

    public void raise() {
        boolean _ = raised.offer(true); // false if it is raised already
    }

    /** Clears the signal, and returns whether it was raised. */
    public boolean take() {
        return raised.poll() != null;
    }

    /** Waits until the signal is raised, the time has passed or the thread is interrupted, and clears all three. */
    public void await(long maxMs) {
        try {
            Boolean _ = raised.poll(maxMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupt) {
            LoggerFactory.getLogger(Signal.class)
                    .warn(
                            "{} was interrupted, which is ignored",
                            Thread.currentThread().getName());
        }
    }
}
