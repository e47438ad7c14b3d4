package io.streamwright.assign;

import io.streamwright.processor.TaskId;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/** The active and standby tasks assigned to one process. */
public record ProcessTasks(SortedSet<TaskId> active, SortedSet<TaskId> standbys) {
    public ProcessTasks {
        active = sorted(active);
        standbys = sorted(standbys);
    }

    private static SortedSet<TaskId> sorted(Collection<TaskId> tasks) {
        return Collections.unmodifiableSortedSet(new TreeSet<>(tasks));
    }
}
