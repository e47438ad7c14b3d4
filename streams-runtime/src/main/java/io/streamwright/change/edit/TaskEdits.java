package io.streamwright.change.edit;

import com.google.common.collect.Maps;
import io.streamwright.store.RowEdits;
import io.streamwright.store.TaskStore;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.TaskDefinition;
import io.streamwright.task.graph.TaskContext;
import io.streamwright.task.input.InputQueue;
import java.util.Set;
import java.util.stream.Collectors;

/** Gives a new task the sources of work for its stores of {@link RowEdits}. */
public final class TaskEdits {
    private TaskEdits() {}

    public static void connect(TaskAccess task) {
        TaskDefinition definition = task.definition();
        TaskContext context = task.context();
        Set<String> edited = definition.stores().stream()
                .map(TaskStore::name)
                .filter(name -> !definition.subTopology().stores().contains(name))
                .flatMap(name -> RowEdits.editedBy(name).stream())
                .collect(Collectors.toSet());
        if (!edited.isEmpty()) {
            task.addSource(context.rollback().register(new ForwardedEdits(edited, task)));
        }
        Maps.filterKeys(definition.restoredThrough(), edited::contains).forEach((store, keeper) -> {
            for (InputQueue queue : task.queues()) {
                if (context.stores().isRestoredFrom(store, queue.partition())) {
                    FormerRows rows = context.rollback().register(new FormerRows(store, keeper, queue, task));
                    task.addSource(rows);
                    task.addSource(rows.removal());
                }
            }
        });
    }
}
