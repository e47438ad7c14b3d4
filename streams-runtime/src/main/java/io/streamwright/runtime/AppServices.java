package io.streamwright.runtime;

import io.streamwright.loop.Clock;
import io.streamwright.metrics.AppMetrics;
import io.streamwright.runtime.query.LocalTasks;
import io.streamwright.runtime.reading.PollWatch;
import io.streamwright.runtime.reading.Supervisor;
import io.streamwright.runtime.status.RestoreReports;
import io.streamwright.runtime.status.StatusBoard;
import io.streamwright.runtime.status.StatusSources;
import io.streamwright.topology.Blueprint;

/**
 * The components that all threads of an application share, and that exist before it connects to Kafka or the embedded
 * log.
 *
 * @param board the latest status of each local task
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
        RestoreReports restoreReports) {

    StatusSources statusSources() {
        var quoted = new StatusSources.Settings(
                settings.applicationId(),
                settings.logAddress(),
                settings.stateDirectory(),
                settings.workers().namePrefix(),
                settings.task(),
                settings.workers().errors().requestTimeoutMs());
        return new StatusSources(topology, quoted, clock, supervisor, board, localTasks, restoreReports);
    }

    /** Starts to watch the calling thread, the global or the standby one, for a hang. */
    PollWatch watchFollower(String thread) {
        return board.hungWorkers().watchFollower(thread, settings.maxPollIntervalMs(), settings.stateDirectory());
    }

    String threadName(String role) {
        return settings.workers().namePrefix() + "-" + role;
    }
}
