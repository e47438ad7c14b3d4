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

    private static Set<String> editedStores(TaskDefinition definition) {
        return definition.stores().stream()
                .map(TaskStore::name)
                .filter(name -> !definition.subTopology().stores().contains(name))
                .flatMap(name -> RowEdits.editedBy(name).stream())
                .collect(Collectors.toSet());
    }

    public static void connect(TaskAccess task) {
        Set<String> edited = editedStores(task.definition());
        if (!edited.isEmpty()) {
            task.addSource(task.context().rollback().register(new ForwardedEdits(edited, task)));
        }
    }

    /** Call it before any other source is added. Those run in that order, and a fill or an edit must find whole tables. */
    public static void connectFormerRows(TaskAccess task) {
        TaskDefinition definition = task.definition();
        TaskContext context = task.context();
        Maps.filterKeys(definition.restoredThrough(), editedStores(definition)::contains)
                .forEach((store, keeper) -> {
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
