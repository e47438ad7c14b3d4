package io.streamwright.task.time;

/** How much of a task's event time is saved with an offset, whose metadata has a size limit. The most comes first. */
public enum SavedDetail {
    /** Everything. */
    ALL,
    /** Omits the operators' times. After a rollback they are derived from the watermarks again, and can be earlier. */
    WITHOUT_OPERATORS,
    /** Also omits the progress of repartition topics, whose readers then follow the time of the task's input. */
    INPUTS_ONLY
}
