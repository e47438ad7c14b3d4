package io.streamwright.loop;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What has to be done in any case when something ends, such as closing all that it holds: each step is taken, whatever the others throw.
 *
 * <p>Thread-safe: holds nothing.
 */
public final class LastSteps {
    private LastSteps() {}

    /**
     * Takes all steps, in their order.
     *
     * @throws RuntimeException the first failure, which has the others as suppressed; all steps were taken then, too
     */
    public static void take(List<Runnable> steps) {
        RuntimeException failure = take(steps, null);
        if (failure != null) {
            throw failure;
        }
    }

    /**
     * Takes all steps, in their order, and never throws: whoever waits for this end would wait for ever.
     *
     * @param earlier what failed before; null if nothing did
     * @return the first failure, which has the others as suppressed; null if there was none
     */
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
