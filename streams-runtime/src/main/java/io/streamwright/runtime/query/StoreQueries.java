package io.streamwright.runtime.query;

import io.streamwright.StoreQueryParameters;
import io.streamwright.assign.TaskSpec;
import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.errors.InvalidStateStorePartitionException;
import io.streamwright.errors.StateStoreMigratedException;
import io.streamwright.errors.StateStoreRestoringException;
import io.streamwright.errors.StreamsRebalancingException;
import io.streamwright.errors.StreamsStoppedException;
import io.streamwright.errors.UnknownStateStoreException;
import io.streamwright.loop.Causes;
import io.streamwright.processor.StateStore;
import io.streamwright.query.FailureReason;
import io.streamwright.query.PositionBound;
import io.streamwright.query.QueryConfig;
import io.streamwright.query.QueryResult;
import io.streamwright.query.StateQueryRequest;
import io.streamwright.query.StateQueryResult;
import io.streamwright.settings.Dialect;
import io.streamwright.settings.Strictness;
import io.streamwright.state.QueryableStoreType;
import io.streamwright.store.view.TaskView;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.StoreNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.kafka.common.IsolationLevel;
import org.jspecify.annotations.Nullable;

/** Routes interactive queries to local stores. Thread-safe. */
public final class StoreQueries {
    private final Blueprint topology;
    private final LocalTasks tasks;
    private final AppStatus status;
    private final String owner;
    private final Strictness strictness;
    /** An unopened instance of each store, used to check its type. */
    private final Map<String, StateStore> examples = new ConcurrentHashMap<>();

    /**
     * Creates the router.
     *
     * @param owner describes this instance in messages
     */
    public StoreQueries(Blueprint topology, LocalTasks tasks, AppStatus status, String owner, Strictness strictness) {
        this.strictness = strictness;
        this.topology = topology;
        this.tasks = tasks;
        this.status = status;
        this.owner = owner;
    }

    /**
     * Returns a read-only view of the requested local partitions of a store, in which each read sees the latest commit.
     * Implements {@code StreamsApp.store}.
     */
    public <T> T store(StoreQueryParameters<T> wanted) {
        if (status.hasEnded()) {
            throw new IllegalStateException("the application does not run any more: " + status.describe());
        }
        requireRunning(wanted.storeName());
        required(wanted.storeName());
        QueryableStoreType<T> type = wanted.queryableStoreType();
        if (strictness == Strictness.STRICT) { // otherwise each read reports these, as in Kafka Streams
            exampleOfType(wanted.storeName(), type);
            if (tasks.allTasks().isPresent() && !isGlobal(wanted.storeName())) {
                localTasksOf(wanted.storeName(), wanted.partition(), wanted.staleStoresEnabled());
            }
        }
        return type.create(new LiveStores(this, wanted), wanted.storeName());
    }

    StateStore exampleOfType(String store, QueryableStoreType<?> type) {
        StateStore example = example(store);
        if (!type.accepts(example)) {
            throw new InvalidStateStoreException(
                    "store " + store + " is a " + example.getClass().getSimpleName() + ", which " + type
                            + " does not accept: use the QueryableStoreTypes method for its kind");
        }
        return example;
    }

    /**
     * Runs an IQv2 query against the requested local partitions of a store. Implements {@code StreamsApp.query}.
     *
     * @throws StreamsRebalancingException if all partitions are requested before they are known
     */
    public <R> StateQueryResult<R> query(StateQueryRequest<R> request) {
        String store = request.getStoreName();
        example(store);
        requireRunning(store);
        StateQueryResult<R> results = new StateQueryResult<>();
        if (isGlobal(store)) {
            results.setGlobalResult(QueryResult.forFailure(
                    FailureReason.UNKNOWN_QUERY_TYPE,
                    "store " + store
                            + " is a global store, which does not support queries: read it with StreamsApp.store"));
            return results;
        }
        if (request.isAllPartitions()) {
            if (tasks.allTasks().isEmpty() && Dialect.CURRENT.queriesTreatOpeningAsAbsent()) {
                return results;
            }
            for (TaskSpec task : localTasksOf(store, null, !request.isRequireActive())) {
                QueryResult<R> result = execute(task, request);
                if (!Dialect.CURRENT.queriesTreatOpeningAsAbsent()
                        || result.isSuccess()
                        || result.getFailureReason() != FailureReason.NOT_PRESENT) {
                    results.addResult(task.id().partition(), result);
                }
            }
            return results;
        }
        for (int partition : request.getPartitions()) {
            results.addResult(partition, execute(partition, request));
        }
        return results;
    }

    private <R> QueryResult<R> execute(int partition, StateQueryRequest<R> request) {
        try {
            boolean standbys = !request.isRequireActive();
            if (isElsewhere(request.getStoreName(), partition, standbys)) {
                boolean isStandby = !isElsewhere(request.getStoreName(), partition, true);
                return QueryResult.forFailure(
                        isStandby ? FailureReason.NOT_ACTIVE : FailureReason.NOT_PRESENT,
                        elsewhere(request.getStoreName(), partition));
            }
            return execute(
                    localTasksOf(request.getStoreName(), partition, standbys).getFirst(), request);
        } catch (StreamsRebalancingException e) {
            return QueryResult.forFailure(FailureReason.NOT_PRESENT, messageOf(e));
        } catch (InvalidStateStorePartitionException e) {
            return QueryResult.forFailure(FailureReason.DOES_NOT_EXIST, messageOf(e));
        }
    }

    private <R> QueryResult<R> execute(TaskSpec task, StateQueryRequest<R> request) {
        String store = request.getStoreName();
        Optional<TaskView> view = tasks.view(task.id());
        if (view.isEmpty()) {
            return QueryResult.forFailure(FailureReason.NOT_PRESENT, messageOf(notOpen(task, store)));
        }
        PositionBound bound = request.isRequireActive() ? PositionBound.unbounded() : request.getPositionBound();
        QueryConfig config = new QueryConfig(
                request.executionInfoEnabled(), request.isolationLevel().orElse(IsolationLevel.READ_COMMITTED));
        try {
            Function<StateStore, QueryResult<R>> run = opened -> opened.query(request.getQuery(), bound, config);
            boolean stale = tasks.isStandby(task.id());
            return view.get().ask(store, stale, request.isolationLevel(), run).value();
        } catch (StreamsRebalancingException e) {
            return QueryResult.forFailure(whyNotReadable(e, request), messageOf(e));
        } catch (StateStoreMigratedException e) {
            return QueryResult.forFailure(FailureReason.NOT_PRESENT, messageOf(e));
        }
    }

    /** In Kafka Streams, only a query that requires an active task gets {@code NOT_ACTIVE}, so programs do not retry after it. */
    private static FailureReason whyNotReadable(StreamsRebalancingException cause, StateQueryRequest<?> request) {
        if (!Dialect.CURRENT.queriesTreatOpeningAsAbsent() || request.isRequireActive()) {
            return FailureReason.NOT_ACTIVE;
        }
        if (!(cause instanceof StateStoreRestoringException)) {
            return FailureReason.NOT_PRESENT;
        }
        return request.getPositionBound().isUnbounded() ? FailureReason.NOT_ACTIVE : FailureReason.NOT_UP_TO_BOUND;
    }

    private static String messageOf(InvalidStateStoreException cause) {
        return Causes.message(cause);
    }

    /**
     * Throws unless the application runs.
     *
     * @throws io.streamwright.errors.StreamsNotStartedException if it was not started
     * @throws StreamsStoppedException if it is closing or closed
     */
    void requireRunning(String store) {
        status.requireStarted("store " + store);
        if (status.hasEnded()) {
            throw new StreamsStoppedException("store " + store + " cannot be read any more: " + status.describe());
        }
    }

    /** Returns an unopened instance of the store, for type checks. */
    StateStore example(String store) {
        return examples.computeIfAbsent(store, _ -> required(store).builder().build());
    }

    boolean exists(String store) {
        return topology.stores().containsKey(store);
    }

    /** Returns the store's definition, or throws if the topology has none. */
    StoreNode required(String store) {
        StoreNode node = topology.stores().get(store);
        if (node == null) {
            throw new UnknownStateStoreException("the topology has no store " + store + "; it has "
                    + new TreeSet<>(topology.stores().keySet()));
        }
        return node;
    }

    /**
     * Returns the tasks that have a store, on whatever instance, by partition.
     *
     * @throws StreamsRebalancingException if they are not known yet
     */
    List<TaskSpec> tasksOf(String store) {
        return withStore(store, tasks.allTasks());
    }

    private List<TaskSpec> withStore(String store, Optional<List<TaskSpec>> all) {
        return all
                .orElseThrow(() -> new StreamsRebalancingException(
                        "store " + store + " is not assigned yet, retry: " + status.describe()))
                .stream()
                .filter(task -> task.subTopology().stores().contains(store))
                .toList();
    }

    /**
     * Returns the local tasks that host a store, in partition order.
     *
     * @param partition null for all partitions
     * @param standbys whether to include standby tasks
     * @throws StreamsRebalancingException before the first assignment
     * @throws InvalidStateStorePartitionException if the partition does not exist or is on another instance
     */
    private List<TaskSpec> localTasksOf(String store, @Nullable Integer partition, boolean standbys) {
        List<TaskSpec> all = new ArrayList<>(withStore(store, tasks.active()));
        if (standbys) {
            withStore(store, tasks.standbys()).stream()
                    .filter(task -> !all.contains(task))
                    .forEach(all::add);
            all.sort(Comparator.comparing(TaskSpec::id));
        }
        if (partition == null) {
            return Collections.unmodifiableList(all);
        }
        List<TaskSpec> matching =
                all.stream().filter(task -> task.id().partition() == partition).toList();
        if (matching.isEmpty()) {
            throw new InvalidStateStorePartitionException(
                    isElsewhere(store, partition, standbys) ? elsewhere(store, partition) : noSuch(store, partition));
        }
        return matching;
    }

    private String noSuch(String store, int partition) {
        int count = tasksOf(store).size();
        String owned = localTasksOf(store, null, false).size() == count ? ", and all are owned by " + owner : "";
        return "store " + store + " has no partition " + partition + "; it has " + count + ", from 0 on" + owned;
    }

    private boolean isElsewhere(String store, int partition, boolean standbys) {
        return tasksOf(store).stream().anyMatch(task -> task.id().partition() == partition)
                && localTasksOf(store, null, standbys).stream()
                        .noneMatch(task -> task.id().partition() == partition);
    }

    private static String elsewhere(String store, int partition) {
        return "partition " + partition + " of store " + store
                + " is owned by another instance: StreamsApp.queryMetadataForKey says which";
    }

    /**
     * Returns the queryable view of an open task's committed state.
     *
     * @param store the name of the queried store, for error messages
     * @throws StreamsRebalancingException if the task is not open
     */
    TaskView open(TaskSpec task, String store) {
        return tasks.view(task.id()).orElseThrow(() -> {
            requireRunning(store);
            return notOpen(task, store);
        });
    }

    private StreamsRebalancingException notOpen(TaskSpec task, String store) {
        return new StreamsRebalancingException("store " + store + " of task " + task.id()
                + " is not open, as the task is moving to a worker: retry. " + status.describe());
    }

    boolean isGlobal(String store) {
        return topology.globals().stream().anyMatch(global -> global.stores().contains(store));
    }

    /**
     * Returns the views of the local tasks that host a store, in partition order, or the one view of a global store.
     *
     * @param standbys whether to include standby tasks
     */
    List<TaskView> views(String store, @Nullable Integer partition, boolean standbys) {
        requireRunning(store);
        if (isGlobal(store)) {
            return List.of(tasks.globals()
                    .orElseThrow(() -> new StreamsRebalancingException(
                            "global store " + store + " is not open yet, retry: " + status.describe())));
        }
        return localTasksOf(store, partition, standbys).stream()
                .map(task -> open(task, store))
                .toList();
    }
}
