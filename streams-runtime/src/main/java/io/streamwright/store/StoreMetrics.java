package io.streamwright.store;

import io.streamwright.metrics.MetricGroup;
import io.streamwright.metrics.Samples;
import io.streamwright.metrics.StoreMeter;
import io.streamwright.state.spec.BufferStoreSpec;
import io.streamwright.state.spec.KeyValueStoreSpec;
import io.streamwright.state.spec.RecordBufferSpec;
import io.streamwright.state.spec.SessionStoreSpec;
import io.streamwright.state.spec.StoreLocation;
import io.streamwright.state.spec.StoreSpec;
import io.streamwright.state.spec.VersionedStoreSpec;
import io.streamwright.state.spec.WindowStoreSpec;
import io.streamwright.store.committed.CommittedStore;
import io.streamwright.store.view.TaskView;
import java.util.Optional;
import java.util.function.Consumer;

/** Publishes the metrics that a store of each type has in Kafka Streams. Confined to the task's thread. */
final class StoreMetrics {
    private final OpenStore store;
    private final StoreMeter meter;
    private final CommittedStore committed;
    private final TaskView view;
    private final MetricGroup task;

    private long reads;
    private long misses;

    private StoreMetrics(OpenStore store, TaskView view, MetricGroup task) {
        this.store = store;
        this.meter = store.bytes().meter();
        this.committed = store.storage().store(store.name());
        this.view = view;
        this.task = task;
    }

    /** Adds the metrics of a store to those of its task. */
    static void publish(OpenStore store, TaskView view, MetricGroup task) {
        new StoreMetrics(store, view, task).publish();
    }

    private void publish() {
        StoreSpec<?> spec = store.typed().spec();
        MetricGroup state = publishOperations(spec);
        meter.publishStorage(state);
        state.gauge("uncommitted-bytes", "The estimated size of uncommitted writes", store.bytes()::uncommittedBytes);
        store.storage().publishMetrics(store.name(), state);
        publishIterators(state);
        if (spec.location().equals(Optional.of(StoreLocation.PERSISTENT))) {
            publishHitRatio();
        }
    }

    private void publishIterators(MetricGroup state) {
        OpenIterators iterators = store.bytes().iterators();
        iterators.publishMetrics(state);
        state.gauge(
                "num-open-iterators",
                "The number of iterators that processors and queries have open",
                () -> (long) iterators.count() + view.openIterators(store.name()));
        state.gauge(
                "oldest-iterator-open-since-ms", "When the oldest open iterator was opened; 0 if none is open", () -> {
                    long oldestMs = Math.min(iterators.oldestOpenedMs(), view.oldestIteratorMs(store.name()));
                    return oldestMs == Long.MAX_VALUE ? 0 : oldestMs;
                });
    }

    private void publishHitRatio() {
        MetricGroup cache =
                task.child("stream-record-cache-metrics", "record-cache-id", view.task() + "-" + store.name());
        var ratios = new Samples();
        cache.avgMinAndMax("hit-ratio", "fraction of a second's reads that were served from the heap", ratios);
        reads = meter.reads();
        misses = committed.cacheMisses();
        cache.everySecond(() -> {
            long newReads = meter.reads() - reads;
            long newMisses = committed.cacheMisses() - misses;
            if (newReads > 0) {
                ratios.record(Math.max(0, 1 - (double) newMisses / newReads));
            }
            reads += newReads;
            misses += newMisses;
        });
    }

    private MetricGroup publishOperations(StoreSpec<?> any) {
        return switch (any) {
            case KeyValueStoreSpec<?, ?> spec -> group(spec.supplier().metricsScope(), meter::publishKeyValue);
            case WindowStoreSpec<?, ?> spec -> group(spec.supplier().metricsScope(), meter::publishWindow);
            case SessionStoreSpec<?, ?> spec -> group(spec.supplier().metricsScope(), meter::publishSession);
            case VersionedStoreSpec<?, ?> spec -> group(spec.supplier().metricsScope(), meter::publishVersioned);
            case BufferStoreSpec<?, ?> _ ->
                group("in-memory-suppression", ((SuppressionBuffer<?, ?>) store.typed())::publishMetrics);
            case RecordBufferSpec<?, ?> _ -> group("rocksdb-buffer", _ -> {});
        };
    }

    private MetricGroup group(String scope, Consumer<MetricGroup> operations) {
        MetricGroup state = task.child("stream-state-metrics", scope + "-state-id", store.name());
        operations.accept(state);
        return state;
    }
}
