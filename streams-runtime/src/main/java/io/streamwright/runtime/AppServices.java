package io.streamwright.runtime;

import io.streamwright.loop.Clock;
import io.streamwright.metrics.AppMetrics;
import io.streamwright.runtime.query.LocalTasks;
import io.streamwright.runtime.reading.Supervisor;
import io.streamwright.topology.Blueprint;

/**
 * The parts of an application that exist before it connects to the log, shared by all its threads.
 *
 * @param localTasks the registry of open tasks, for interactive queries
 */
record AppServices(
        Blueprint topology,
        RuntimeSettings settings,
        Clock clock,
        Supervisor supervisor,
        AppMetrics metrics,
        StatusBoard board,
        LocalTasks localTasks,
        RestoreReports restoreReports) {}
