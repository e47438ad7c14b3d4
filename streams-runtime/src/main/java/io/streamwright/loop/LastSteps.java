package io.streamwright.loop;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs all cleanup steps, even if some of them throw. */
public final class LastSteps {
    private LastSteps() {}

    /** Runs all steps in order, then throws the first failure, if any, with the others suppressed. */
    public static void take(List<Runnable> steps) {
        RuntimeException failure = take(steps, null);
        if (failure != null) {
            throw failure;
        }
    }

    /**
     * Runs all steps in order. Never throws, so that threads waiting for the shutdown can always be released.
     *
     * @param earlier a previous failure, or null
     * @return the first failure with the others suppressed; null if there was none
     */
    @SuppressWarnings("ReferenceEquality") // an exception cannot suppress itself
    public static @Nullable RuntimeException take(List<Runnable> steps, @Nullable RuntimeException earlier) {
        RuntimeException failure = earlier;
        for (Runnable step : steps) {
            try {
                step.run();
            } catch (Throwable e) {
                RuntimeException next = e instanceof RuntimeException known
                        ? known
                        : new IllegalStateException("closing failed: " + e, e);
                if (failure == null) {
                    failure = next;
                } else if (failure != next) {
                    failure.addSuppressed(next);
                }
            }
        }
        return failure;
    }
}
