package io.streamwright.loop;

import java.util.function.Supplier;

/**
 * Sets aside an interrupt that a caller brings along, and restores it afterwards. It was meant for earlier work, and
 * would close file channels and end every wait at once. An interrupt during the call still has its effect.
 */
public final class Interrupts {
    private Interrupts() {}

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
