package io.streamwright.runtime;

import io.streamwright.task.Task;
import java.util.List;

/**
 * The load of a worker, by which its commits are scheduled.
 *
 * @param inFlight the number of commits in flight
 * @param lagging whether a task has input on the log that it has not fetched
 * @param caughtUp whether no task has input left, fetched or not
 */
record WorkerLoad(int inFlight, boolean lagging, boolean caughtUp) {
    static WorkerLoad of(List<ScheduledTask> tasks) {
        int inFlight = 0;
        boolean lagging = false;
        boolean queued = false;
        for (ScheduledTask scheduled : tasks) {
            Task task = scheduled.task();
            inFlight += task.isCommitting() ? 1 : 0;
            if (task.isRunning()) {
                lagging = lagging || task.inputs().isLagging();
                queued |= task.inputs().queues().nonEmptyCount() > 0;
            }
        }
        return new WorkerLoad(inFlight, lagging, !lagging && !queued);
    }
}
