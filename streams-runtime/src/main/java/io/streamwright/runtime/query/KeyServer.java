package io.streamwright.runtime.query;

import io.streamwright.assign.TaskSpec;
import io.streamwright.errors.StateStoreMigratedException;
import io.streamwright.errors.StreamsRebalancingException;
import io.streamwright.errors.StreamsStoppedException;
import io.streamwright.loop.Causes;
import io.streamwright.processor.StateStore;
import io.streamwright.store.TypedStore;
import io.streamwright.store.query.KeyEntry;
import io.streamwright.store.view.TaskView;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.IsolationLevel;
import org.jspecify.annotations.Nullable;

/** Serves routed queries from this instance's tasks, for its own callers and for its peers. Thread-safe. */
final class KeyServer {
    private final StoreQueries stores;
    private final LocalTasks tasks;

    // Volatile: set at startup, before any task opens. Null on a log whose groups have one member.
    private volatile @Nullable Freshness freshness;

    KeyServer(StoreQueries stores, LocalTasks tasks) {
        this.stores = stores;
        this.tasks = tasks;
    }

    void require(Freshness ofGroup) {
        freshness = ofGroup;
        tasks.whenOpened(ofGroup::opened);
    }

    /** Returns the entries, or why they are unavailable here. Throws any failure that a retry would repeat. */
    KeyResponse serve(KeyRequest request) {
        try {
            if (stores.isGlobal(request.store())) {
                return read(stores.views(request.store(), null, false).getFirst(), request, false);
            }
            List<TaskSpec> all = stores.tasksOf(request.store());
            if (all.size() != request.partitions()) {
                return KeyResponse.unavailable(
                        "the store has " + all.size() + " partitions, not " + request.partitions());
            }
            return serve(all.get(request.partition()), request);
        } catch (StreamsRebalancingException | StateStoreMigratedException | StreamsStoppedException e) {
            return KeyResponse.unavailable(Causes.message(e));
        }
    }

    private KeyResponse serve(TaskSpec task, KeyRequest request) {
        boolean isActive = tasks.assignment()
                .filter(own -> own.active().contains(task.id()))
                .isPresent();
        if (!isActive && !(request.acceptsStandbys() && tasks.isStandby(task.id()))) {
            return KeyResponse.unavailable("task " + task.id() + " has moved");
        }
        TaskView view = stores.open(task, request.store());
        Freshness rules = freshness;
        if (rules == null) {
            return read(view, request, false);
        }
        boolean asStandby = request.acceptsStandbys() && !view.isCurrent();
        Optional<String> refusal =
                asStandby ? rules.refusalOfStandby(view, request) : rules.refusalOfActive(view, request);
        return refusal.map(reason -> KeyResponse.unavailable("task " + task.id() + " " + reason))
                .orElseGet(() -> read(view, request, asStandby));
    }

    private static KeyResponse read(TaskView view, KeyRequest request, boolean stale) {
        Function<StateStore, List<KeyEntry>> read =
                store -> request.read().from(((TypedStore<?, ?>) store).serialized());
        Optional<IsolationLevel> level =
                request.isFromTask() ? Optional.of(IsolationLevel.READ_COMMITTED) : Optional.empty();
        return KeyResponse.served(view.ask(request.store(), stale, level, read).value());
    }
}
