package io.streamwright.runtime;

import io.streamwright.loop.Clock;
import io.streamwright.metrics.AppMetrics;
import io.streamwright.runtime.query.LocalTasks;
import java.util.function.BooleanSupplier;

/**
 * The application services shared by all workers.
 *
 * @param localTasks the registry of open tasks, for interactive queries
 * @param paused returns whether the user has paused the application
 */
record WorkerSupport(
        Lifecycle lifecycle,
        StatusBoard board,
        LocalTasks localTasks,
        FailurePolicy judge,
        Clock clock,
        WorkerSettings settings,
        AppMetrics metrics,
        BooleanSupplier paused) {}
