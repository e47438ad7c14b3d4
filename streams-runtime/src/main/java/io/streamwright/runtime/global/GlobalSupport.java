package io.streamwright.runtime.global;

import io.streamwright.loop.Clock;
import io.streamwright.runtime.reading.RunLoop;
import io.streamwright.store.changelog.RestoreProgress;
import io.streamwright.task.TaskStatus;
import io.streamwright.transaction.ErrorRules;
import java.util.function.Consumer;

/**
 * The application, as the reader of global topics sees it. Immutable.
 *
 * @param applicationId the application
 * @param clock the time
 * @param errors how errors of the log are answered
 * @param pollMs how long the reader waits when there is nothing to do, in milliseconds
 * @param progress follows the restoring of the stores
 * @param supervisor decides about failures
 * @param status takes how the stores stand, after each step
 */
public record GlobalSupport(
        String applicationId,
        Clock clock,
        ErrorRules errors,
        long pollMs,
        RestoreProgress progress,
        RunLoop.Supervisor supervisor,
        Consumer<TaskStatus> status) {}
