package io.streamwright.assign;

import com.google.common.collect.ImmutableSortedSet;
import io.streamwright.processor.TaskId;
import java.util.SortedSet;

/** The active and standby tasks assigned to one process. */
public record ProcessTasks(SortedSet<TaskId> active, SortedSet<TaskId> standbys) {
    public ProcessTasks {
        active = ImmutableSortedSet.copyOf(active);
        standbys = ImmutableSortedSet.copyOf(standbys);
    }
}
