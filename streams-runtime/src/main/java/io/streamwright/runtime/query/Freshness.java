package io.streamwright.runtime.query;

import com.google.common.collect.Iterables;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.OffsetQuery;
import io.streamwright.log.client.PartitionLookups;
import io.streamwright.loop.Clock;
import io.streamwright.store.view.Catchup;
import io.streamwright.store.view.TaskView;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;

/** Decides whether the local tasks of a group's member are recent enough for a routed query. Thread-safe. */
final class Freshness {
    private final StoreQueries stores;
    private final String groupId;
    private final PartitionLookups lookups;
    private final ReadLease lease;
    private final Clock clock;
    private final Map<TaskView, Map<String, StandbyAge>> ages = new ConcurrentHashMap<>();

    Freshness(StoreQueries stores, EngineLog log, GroupMembership membership, Clock clock) {
        this.stores = stores;
        this.groupId = membership.groupId();
        this.lookups = new PartitionLookups(log);
        this.lease = new ReadLease(membership, log.blockingCalls(), clock);
        this.clock = clock;
    }

    void opened(TaskView view) {
        lease.opened(view);
        Map<String, StandbyAge> byStore = new HashMap<>();
        view.stores()
                .forEach((name, store) -> store.changelog()
                        .ifPresent(changelog -> byStore.put(
                                name, new StandbyAge(() -> position(view, name), () -> end(name, changelog), clock))));
        ages.keySet().removeIf(former -> former.task().equals(view.task()));
        ages.put(view, byStore);
    }

    private static long position(TaskView view, String store) {
        Catchup progress = view.restoring().get(store);
        return progress == null ? -1 : progress.position();
    }

    /** Looks up the topic id last, so that the offset of a recreated topic cannot pass under the former id. */
    private CompletableFuture<StandbyAge.End> end(String store, TopicPartition changelog) {
        CompletableFuture<Long> end = stores.required(store).sourceAsChangelog().isPresent()
                ? lookups.lastCommitted(groupId, Set.of(changelog))
                        .thenApply(all -> Iterables.getOnlyElement(all.values()).offset())
                : lookups.offset(changelog, OffsetQuery.END);
        return end.thenCompose(offset -> lookups.topicId(changelog).thenApply(id -> new StandbyAge.End(id, offset)));
    }

    /** Returns why a restored active task must not serve a request; empty if it may. */
    Optional<String> refusalOfActive(TaskView view, KeyRequest request) {
        return lease.refusal(view, request);
    }

    /** Returns why a standby or restoring task must not serve a request; empty if it may. */
    Optional<String> refusalOfStandby(TaskView view, KeyRequest request) {
        StandbyAge age = ages.getOrDefault(view, Map.of()).get(request.store());
        return age == null ? Optional.of("follows no changelog of the store") : age.refusal(request.maxStalenessMs());
    }

    /** Measures ahead of the queries, because a failure that makes them turn to a standby also stops its changelog. */
    void measure() {
        lease.renewWhileIdle();
        ages.forEach((view, byStore) -> {
            if (!view.isCurrent() && !view.isClosed()) {
                byStore.values().forEach(StandbyAge::measure);
            }
        });
    }
}
