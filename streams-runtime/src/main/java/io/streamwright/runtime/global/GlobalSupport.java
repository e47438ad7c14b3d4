package io.streamwright.runtime.global;

import io.streamwright.loop.Clock;
import io.streamwright.runtime.reading.RunLoop;
import io.streamwright.store.changelog.RestoreProgress;
import io.streamwright.task.TaskStatus;
import io.streamwright.transaction.ErrorRules;
import java.util.function.Consumer;

/**
 * The settings and application services used by the global reader.
 *
 * @param pollMs how long an idle reader waits for input
 * @param status receives the global task's status after each step
 */
public record GlobalSupport(
        String applicationId,
        Clock clock,
        ErrorRules errors,
        long pollMs,
        RestoreProgress progress,
        RunLoop.Supervisor supervisor,
        Consumer<TaskStatus> status) {}
