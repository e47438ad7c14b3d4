package io.streamwright.loop;

import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps an interrupt that was meant for earlier work from closing file channels and ending every wait at once. */
public final class Interrupts {
    private static final Logger LOG = LoggerFactory.getLogger(Interrupts.class);

    private Interrupts() {}

    /** Clears an interrupt that user code has left on a thread of the engine, which does not control them by interrupts. */
    public static void clearLeftOver(Object task) {
        if (Thread.interrupted()) {
            LOG.warn(
                    "task {}: user code left the thread interrupted, which is cleared; close the application instead",
                    task);
        }
    }

    /** Sets aside an interrupt that the caller brings along, and restores it. One during the call still has its effect. */
    public static <T> T callDespite(Supplier<T> call) {
        boolean wasInterrupted = Thread.interrupted();
        try {
            return call.get();
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    public static void runDespite(Runnable action) {
        callDespite(() -> {
            action.run();
            return true;
        });
    }
}
