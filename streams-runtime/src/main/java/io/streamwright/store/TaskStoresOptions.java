package io.streamwright.store;

import io.streamwright.loop.Clock;
import io.streamwright.processor.StateStoreContext;
import io.streamwright.processor.TaskId;
import io.streamwright.store.committed.FlushLimits;
import io.streamwright.store.spill.SpillBudget;
import io.streamwright.store.view.CurrentRecord;
import java.nio.file.Path;
import java.util.List;

/**
 * Options for opening the stores of a task.
 *
 * @param directory the task directory; created if a store needs it
 * @param current the record being processed; read on each write
 * @param context passed to the stores; provides the default serdes
 * @param memoryMaxBytes the process's budget for committed state on the heap; 0 writes this task's commits straight to
 *     disk
 * @param flushLimits when committed state is flushed to disk
 * @param spillBudget when uncommitted writes continue on disk
 * @param clock the time source for checkpoints and flushes
 */
public record TaskStoresOptions(
        TaskId taskId,
        Path directory,
        List<TaskStore> stores,
        CurrentRecord current,
        StateStoreContext context,
        long memoryMaxBytes,
        FlushLimits flushLimits,
        SpillBudget spillBudget,
        Clock clock) {

    public TaskStoresOptions {
        stores = List.copyOf(stores);
        if (memoryMaxBytes < 0) {
            throw new IllegalArgumentException(
                    "state memory of task " + taskId + " cannot have a negative size: " + memoryMaxBytes);
        }
    }

    /** Uses {@link FlushLimits#DEFAULT}, the process's budget and the system clock. */
    public TaskStoresOptions(
            TaskId taskId,
            Path directory,
            List<TaskStore> stores,
            CurrentRecord current,
            StateStoreContext context,
            long memoryMaxBytes) {
        this(
                taskId,
                directory,
                stores,
                current,
                context,
                memoryMaxBytes,
                FlushLimits.DEFAULT,
                SpillBudget.PROCESS,
                Clock.system());
    }
}
