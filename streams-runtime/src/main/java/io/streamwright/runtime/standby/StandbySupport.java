package io.streamwright.runtime.standby;

import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.reading.RunLoop;
import io.streamwright.store.view.TaskView;
import io.streamwright.task.StandbyTask;
import io.streamwright.transaction.ErrorRules;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The application, as the loop that follows changelogs sees it. Immutable.
 *
 * @param settings how it works
 * @param opener opens the stores of a task
 * @param localState told how far they are
 * @param reports follows the following
 * @param onOpen takes what a task shows, for queries
 * @param onCaughtUp called when a task that lacked too much to be run here lacks it no longer
 * @param supervisor decides about failures, and learns of the end of the loop
 */
public record StandbySupport(
        Settings settings,
        Function<TaskId, StandbyTask> opener,
        LocalState localState,
        StandbyReports reports,
        Consumer<TaskView> onOpen,
        Runnable onCaughtUp,
        RunLoop.Supervisor supervisor) {

    /**
     * How the loop works. Immutable.
     *
     * @param applicationId whose committed offsets count on source topics
     * @param pollMs how long it waits when there is nothing to do, in milliseconds
     * @param acceptableLag how many records a task may lack where it is run
     * @param errors how errors of the log are answered
     * @param clock the time
     */
    public record Settings(String applicationId, long pollMs, long acceptableLag, ErrorRules errors, Clock clock) {}
}
