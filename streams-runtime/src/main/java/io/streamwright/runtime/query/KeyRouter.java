package io.streamwright.runtime.query;

import static io.streamwright.assign.MemberAssignment.hostsOf;

import io.streamwright.StreamsConfig;
import io.streamwright.assign.MemberAssignment;
import io.streamwright.assign.TaskSpec;
import io.streamwright.errors.StreamsRebalancingException;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.query.RoutedCall.Route;
import io.streamwright.store.query.KeyRead;
import io.streamwright.store.view.TaskView;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists the instances that may serve a key under the current assignment. Thread-safe. */
final class KeyRouter {
    private final StoreQueries stores;
    private final LocalTasks tasks;
    private final KeyServer local;

    // Volatile: set at startup, before the first assignment. Null without query.secret.
    private volatile @Nullable QueryTransport peers;

    KeyRouter(StoreQueries stores, LocalTasks tasks, KeyServer local) {
        this.stores = stores;
        this.tasks = tasks;
        this.local = local;
    }

    void connect(QueryTransport others) {
        peers = others;
    }

    /** Returns this instance if it has the key's task, then the active task's instance, then those of standbys. */
    List<Route> routes(
            String store, Supplier<KeyRead> keyRead, long maxStalenessMs, ToIntFunction<List<TaskSpec>> partitioning) {
        try {
            KeyRead read = keyRead.get();
            boolean isFromTask = TaskView.isCalledByTask();
            stores.requireRunning(store);
            if (stores.isGlobal(store)) {
                return List.of(
                        Route.local(() -> local.serve(new KeyRequest(store, 0, 1, maxStalenessMs, read, isFromTask))));
            }
            List<TaskSpec> all = stores.tasksOf(store);
            int partition = partitioning.applyAsInt(all);
            return routes(
                    all.get(partition).id(),
                    new KeyRequest(store, partition, all.size(), maxStalenessMs, read, isFromTask));
        } catch (StreamsRebalancingException unassigned) {
            return List.of(Route.none(String.valueOf(unassigned.getMessage())));
        }
    }

    private List<Route> routes(TaskId task, KeyRequest request) {
        MemberAssignment assignment = tasks.assignment().orElseThrow();
        List<Route> routes = new ArrayList<>();
        if (assignment.active().contains(task)
                || (request.acceptsStandbys() && assignment.standby().contains(task))) {
            routes.add(Route.local(() -> local.serve(request)));
        }
        QueryTransport others = peers;
        if (others != null) {
            Stream<String> standbys =
                    request.acceptsStandbys() ? hostsOf(task, assignment.group().standbyByQueryHost()) : Stream.empty();
            Stream.concat(hostsOf(task, assignment.group().activeByQueryHost()), standbys)
                    .filter(host -> !host.equals(tasks.queryHost()))
                    .forEach(host -> routes.add(new Route(
                            "Instance " + host,
                            () -> others.send(host, QueryFormat.write(request)).thenApply(QueryFormat::readResponse))));
        }
        return routes.isEmpty() ? List.of(Route.none("task " + task + " " + whyUnreachable(task, assignment))) : routes;
    }

    private String whyUnreachable(TaskId task, MemberAssignment assignment) {
        String remedy = "set " + StreamsConfig.QUERY_SECRET_CONFIG + " and " + StreamsConfig.INSPECT_LISTEN_CONFIG
                + " on all instances";
        if (peers == null) {
            return "is not on this instance, which queries no others: " + remedy;
        }

        if (assignment
                .group()
                .activeByQueryHost()
                .getOrDefault(tasks.queryHost(), Set.of())
                .contains(task)) {
            return "is on another instance that also advertises " + tasks.queryHost() + ": give each its own "
                    + StreamsConfig.QUERY_ADVERTISED_ADDRESS_CONFIG;
        }
        return "is moving, or its instance serves no queries: " + remedy;
    }
}
