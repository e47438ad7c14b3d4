package io.streamwright.runtime;

import io.streamwright.log.client.BoundedLookup;
import io.streamwright.log.client.PartitionLookups;
import io.streamwright.transaction.RetryPolicy;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Runs the requests of a start. Each step must be repeatable, since it runs again after a retriable error. */
record StartSteps(AppServices services) {

    /** Runs a step, and shows it in the status meanwhile. */
    <T> T call(String action, Supplier<T> step) {
        services.board().startupStep(Optional.of(action));
        try {
            return RetryPolicy.call(
                    services.settings().workers().errors(),
                    services.clock(),
                    services.supervisor()::isActive,
                    action,
                    step);
        } finally {
            services.board().startupStep(Optional.empty());
        }
    }

    void run(String action, Runnable step) {
        call(action, () -> {
            step.run();
            return true;
        });
    }

    /** Begins a step that changes nothing, beside the following ones. The result waits for it, and retries it as {@link #call} does. */
    <T> Supplier<T> begin(String action, Executor calls, Supplier<T> step) {
        Queue<CompletableFuture<T>> firstAttempt = new ArrayDeque<>(List.of(BoundedLookup.send(calls, step)));
        return () -> call(
                action, () -> firstAttempt.isEmpty() ? step.get() : PartitionLookups.resultOf(firstAttempt.remove()));
    }
}
