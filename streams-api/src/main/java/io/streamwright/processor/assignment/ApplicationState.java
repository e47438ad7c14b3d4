package io.streamwright.processor.assignment;

import io.streamwright.processor.TaskId;
import java.util.Map;

/** The immutable input of an assignor: the application's tasks and the processes that can run them (KIP-924). */
public interface ApplicationState {

    /**
     * Returns the state of each process.
     *
     * @param computeTaskLags whether {@link KafkaStreamsState#lagFor} and the other lag methods are needed; computing
     *     lags may require requests to the brokers
     */
    Map<ProcessId, KafkaStreamsState> kafkaStreamsStates(boolean computeTaskLags);

    /** Returns the task assignment configuration. */
    AssignmentConfigs assignmentConfigs();

    /** Returns all tasks, by id. */
    Map<TaskId, TaskInfo> allTasks();
}
