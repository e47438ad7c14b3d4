package io.streamwright.errors;

import io.streamwright.processor.TaskId;
import java.util.Set;
import org.apache.kafka.clients.consumer.InvalidOffsetException;

/** The local state of tasks is unusable. Declared for ported code; never thrown by this library. */
public class TaskCorruptedException extends StreamsException {

    private static final long serialVersionUID = 1L;

    private final transient Set<TaskId> corruptedTasks;

    public TaskCorruptedException(Set<TaskId> corruptedTasks) {
        super(message(corruptedTasks));
        this.corruptedTasks = Set.copyOf(corruptedTasks);
    }

    public TaskCorruptedException(Set<TaskId> corruptedTasks, InvalidOffsetException cause) {
        super(message(corruptedTasks), cause);
        this.corruptedTasks = Set.copyOf(corruptedTasks);
    }

    public TaskCorruptedException(Set<TaskId> corruptedTasks, ProcessorStateException cause) {
        super(message(corruptedTasks), cause);
        this.corruptedTasks = Set.copyOf(corruptedTasks);
    }

    private static String message(Set<TaskId> tasks) {
        return "the state of tasks " + tasks + " is corrupted";
    }

    public Set<TaskId> corruptedTasks() {
        return corruptedTasks;
    }
}
