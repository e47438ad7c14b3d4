package io.streamwright.testing;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The effect of a fault on a call.
 *
 * @param holds whether the call first blocks until the fault is released
 * @param action runs after any hold
 * @param failure supplies the exception to throw; null if the call proceeds
 */
record FaultAction(boolean holds, Runnable action, @Nullable Supplier<? extends RuntimeException> failure) {}
