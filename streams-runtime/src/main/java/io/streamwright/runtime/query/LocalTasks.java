package io.streamwright.runtime.query;

import io.streamwright.assign.MemberAssignment;
import io.streamwright.assign.TaskSpec;
import io.streamwright.log.client.OutputPartitioner;
import io.streamwright.processor.TaskId;
import io.streamwright.store.view.Catchup;
import io.streamwright.store.view.TaskView;
import io.streamwright.task.GlobalTask;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** The registry of this instance's tasks and global stores, for interactive queries. Thread-safe. */
public final class LocalTasks {
    private final Map<TaskId, TaskView> views = new ConcurrentHashMap<>();
    // Volatile: set at startup, and replaced when the input topics change.
    private volatile @Nullable List<TaskSpec> allTasks;
    // Volatile: replaced by the group's thread.
    private volatile @Nullable MemberAssignment assignment;
    private volatile @Nullable TaskView globals;

    // Volatile, all: set at startup.
    private volatile OutputPartitioner partitioner = OutputPartitioner.DEFAULT;
    private volatile String queryHost = "";
    private volatile Consumer<TaskView> onOpened = _ -> {};

    /** Returns the {@code host:port} at which these tasks serve routed queries; empty if they serve no other instance. */
    public String queryHost() {
        return queryHost;
    }

    void queryHost(String advertised) {
        queryHost = advertised;
    }

    /** Returns how the tasks partition their output, which queries must follow to find a key. */
    public OutputPartitioner partitioner() {
        return partitioner;
    }

    public void partitioner(OutputPartitioner configured) {
        partitioner = configured;
    }

    /** Sets the listener that gets each task before queries can find it. */
    void whenOpened(Consumer<TaskView> listener) {
        onOpened = listener;
    }

    /** Sets the tasks of the whole application. */
    public void allTasks(List<TaskSpec> tasks) {
        allTasks = tasks.stream().sorted(Comparator.comparing(TaskSpec::id)).toList();
    }

    public void assigned(MemberAssignment current) {
        assignment = current;
    }

    /**
     * Makes the stores of a newly opened task available to queries, replacing any earlier registration of that task.
     */
    public void opened(TaskView view) {
        onOpened.accept(view);
        views.put(view.task(), view);
    }

    public void opened(GlobalTask stores) {
        globals = stores.view();
    }

    /** Returns the view of the global stores; empty if they are not open. */
    Optional<TaskView> globals() {
        return Optional.ofNullable(globals).filter(view -> !view.isClosed());
    }

    /** Returns all tasks of the application in id order; empty before the first assignment. */
    Optional<List<TaskSpec>> allTasks() {
        return assignment == null ? Optional.empty() : Optional.ofNullable(allTasks);
    }

    /** Returns the local active tasks in id order; empty before the first assignment. */
    public Optional<List<TaskSpec>> active() {
        return select((current, task) -> current.active().contains(task));
    }

    /** Returns the open local standby tasks in id order; empty before the first assignment. */
    Optional<List<TaskSpec>> standbys() {
        return select((current, task) ->
                current.standby().contains(task) && view(task).isPresent());
    }

    private Optional<List<TaskSpec>> select(BiPredicate<MemberAssignment, TaskId> isWanted) {
        return assignment()
                .flatMap(current -> allTasks()
                        .map(all -> all.stream()
                                .filter(task -> isWanted.test(current, task.id()))
                                .toList()));
    }

    /** Returns the standby tasks of the current assignment that have been opened. */
    public List<TaskId> assignedStandbys() {
        return assignment().stream()
                .flatMap(current -> current.standby().stream())
                .filter(views::containsKey)
                .toList();
    }

    /** Returns a standby task's position in each changelog whose end is known. Takes no lock. */
    public Map<TopicPartition, Catchup> standbyOffsets(TaskId task) {
        TaskView view = views.get(task);
        Map<TopicPartition, Catchup> offsets = new HashMap<>();
        if (view != null) {
            Map<String, Catchup> byStore = view.restoring();
            view.stores()
                    .forEach((name, store) -> store.changelog()
                            .filter(_ -> byStore.containsKey(name))
                            .ifPresent(changelog -> offsets.put(changelog, byStore.get(name))));
        }
        return offsets;
    }

    /** Returns an input partition of any task of the application. */
    public Optional<TopicPartition> anyInput() {
        return Optional.ofNullable(allTasks).stream()
                .flatMap(List::stream)
                .flatMap(task -> task.inputs().keySet().stream())
                .findFirst();
    }

    /** Returns whether the task is assigned here only as a standby. */
    boolean isStandby(TaskId task) {
        MemberAssignment current = assignment;
        return current != null
                && current.standby().contains(task)
                && !current.active().contains(task);
    }

    Optional<MemberAssignment> assignment() {
        return Optional.ofNullable(assignment);
    }

    /** Returns the queryable view of a task's committed state; empty if the task is not open. */
    Optional<TaskView> view(TaskId task) {
        return Optional.ofNullable(views.get(task)).filter(view -> !view.isClosed());
    }
}
