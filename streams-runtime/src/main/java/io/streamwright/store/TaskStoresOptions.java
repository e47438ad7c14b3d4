package io.streamwright.store;

import io.streamwright.loop.Clock;
import io.streamwright.processor.StateStoreContext;
import io.streamwright.processor.TaskId;
import io.streamwright.store.committed.FlushLimits;
import io.streamwright.store.view.RecordInWork;
import java.nio.file.Path;
import java.util.List;

/**
 * What the stores of a task are opened with. Immutable.
 *
 * @param taskId the task
 * @param directory the task's own directory; made if a store needs it
 * @param stores the stores
 * @param current what is known of the record in work; asked at each write
 * @param context what stores may know of their task; default serdes come from it
 * @param memoryMaxBytes the process's budget for committed state on the heap; 0 writes this task's commits straight to disk
 * @param flushLimits when committed state goes to disk
 * @param clock dates checkpoints and flushes
 */
public record TaskStoresOptions(
        TaskId taskId,
        Path directory,
        List<TaskStore> stores,
        RecordInWork current,
        StateStoreContext context,
        long memoryMaxBytes,
        FlushLimits flushLimits,
        Clock clock) {

    public TaskStoresOptions {
        stores = List.copyOf(stores);
        if (memoryMaxBytes < 0) {
            throw new IllegalArgumentException(
                    "state memory of task " + taskId + " cannot have a negative size: " + memoryMaxBytes);
        }
    }

    /** The same with {@link FlushLimits#DEFAULT} and the system clock. */
    public TaskStoresOptions(
            TaskId taskId,
            Path directory,
            List<TaskStore> stores,
            RecordInWork current,
            StateStoreContext context,
            long memoryMaxBytes) {
        this(taskId, directory, stores, current, context, memoryMaxBytes, FlushLimits.DEFAULT, Clock.system());
    }
}
