package io.streamwright.assign;

import io.streamwright.processor.TaskId;
import io.streamwright.processor.assignment.ProcessId;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The assignor's input for one instance.
 *
 * @param consumers its group members, at least one, with their previous tasks
 * @param active its previous active tasks
 * @param standbys its previous standby tasks, and other tasks with state on its disk
 * @param lags the changelog lag by task, in records; an absent task needs a full restore
 */
public record ProcessDescription(
        Instance instance,
        SortedMap<String, Collection<TaskId>> consumers,
        SortedSet<TaskId> active,
        SortedSet<TaskId> standbys,
        Map<TaskId, Long> lags) {

    public ProcessDescription {
        if (consumers.isEmpty()) {
            throw new IllegalArgumentException("process " + instance.process() + " has no member of the group");
        }
        lags.forEach((task, lag) -> {
            if (lag < 0) {
                throw new IllegalArgumentException(
                        "process " + instance.process() + " says that task " + task + " has lag=" + lag);
            }
        });
        SortedMap<String, Collection<TaskId>> tasksOf = new TreeMap<>();
        consumers.forEach((consumer, tasks) -> tasksOf.put(consumer, Set.copyOf(tasks)));
        consumers = Collections.unmodifiableSortedMap(tasksOf);
        active = Collections.unmodifiableSortedSet(new TreeSet<>(active));
        standbys = Collections.unmodifiableSortedSet(new TreeSet<>(standbys));
        lags = Map.copyOf(lags);
    }

    public ProcessId id() {
        return new ProcessId(instance.process());
    }
}
