package io.streamwright.metrics;

import io.streamwright.loop.Clock;
import java.util.List;
import java.util.function.Supplier;

/** Measures the operations on one store, under the names of Kafka Streams. Confined to the store's thread. */
public final class StoreMeter {
    private final SampledTimer put;
    private final SampledTimer get;
    private final SampledTimer putIfAbsent;
    private final SampledTimer putAll;
    private final SampledTimer delete;
    private final SampledTimer range;
    private final SampledTimer all;
    private final SampledTimer prefixScan;
    private final Samples ageMs = new Samples();
    private final Samples commitNanos = new Samples();
    private final Samples restoreNanos = new Samples();

    private long commits;
    private long restores;

    private StoreMeter(Supplier<SampledTimer> timers) {
        this.put = timers.get();
        this.get = timers.get();
        this.putIfAbsent = timers.get();
        this.putAll = timers.get();
        this.delete = timers.get();
        this.range = timers.get();
        this.all = timers.get();
        this.prefixScan = timers.get();
    }

    public static StoreMeter create() {
        return new StoreMeter(SampledTimer::new);
    }

    /** Returns a meter that is cheap to create, for a view of a store that is never published. */
    public static StoreMeter unpublished() {
        var shared = new SampledTimer();
        return new StoreMeter(() -> shared);
    }

    public SampledTimer put() {
        return put;
    }

    /** Returns the timer of lookups, which includes all fetches of window and session stores. */
    public SampledTimer get() {
        return get;
    }

    public SampledTimer putIfAbsent() {
        return putIfAbsent;
    }

    public SampledTimer putAll() {
        return putAll;
    }

    public SampledTimer delete() {
        return delete;
    }

    public SampledTimer range() {
        return range;
    }

    public SampledTimer all() {
        return all;
    }

    public SampledTimer prefixScan() {
        return prefixScan;
    }

    /** Records how long after its timestamp a record reached the store. Call it only for a timed put. */
    public void reachedBy(long timestampMs) {
        if (timestampMs >= 0) {
            ageMs.record((double) (Clock.system().nowMs() - timestampMs));
        }
    }

    /** Records that a transaction's writes were applied to the committed entries. */
    public void committed(long nanos) {
        commits++;
        commitNanos.record((double) nanos);
    }

    /** Records that a batch of changelog records was restored. */
    public void restored(long nanos) {
        restores++;
        restoreNanos.record((double) nanos);
    }

    /** Returns the number of operations that had to read the store. */
    public long reads() {
        return get.count() + putIfAbsent.count() + delete.count() + range.count() + all.count() + prefixScan.count();
    }

    /** Publishes the commits and restores, which every type of store has. */
    public void publishStorage(MetricGroup store) {
        for (String name : List.of("commit", "flush")) { // flush is the name before KIP-1035
            store.rate(name, "commits with changes", () -> commits);
            store.avgAndMax(name + "-latency", "time in ns to apply a commit to the task's stores", commitNanos);
        }
        store.rate("restore", "restored batches", () -> restores);
        store.avgAndMax("restore-latency", "time in ns to restore a batch", restoreNanos);
    }

    /** Publishes the operations of a key-value store. */
    public void publishKeyValue(MetricGroup store) {
        publishVersioned(store);
        publish(store, "put-if-absent", putIfAbsent);
        publish(store, "put-all", putAll);
        publish(store, "range", range);
        publish(store, "all", all);
        publish(store, "prefix-scan", prefixScan);
    }

    /** Publishes the operations of a versioned store. */
    public void publishVersioned(MetricGroup store) {
        publishPut(store);
        publish(store, "get", get);
        publish(store, "delete", delete);
    }

    /** Publishes the operations of a window store. */
    public void publishWindow(MetricGroup store) {
        publishPut(store);
        publish(store, "fetch", get);
    }

    /** Publishes the operations of a session store. */
    public void publishSession(MetricGroup store) {
        publishWindow(store);
        publish(store, "remove", delete);
    }

    private void publishPut(MetricGroup store) {
        publish(store, "put", put);
        store.avgMinAndMax("record-e2e-latency", "time in ms from a record's timestamp to its put", ageMs);
    }

    private static void publish(MetricGroup store, String operation, SampledTimer timer) {
        store.sampleWith(timer);
        store.rate(operation, operation + " calls", timer::count);
        store.avgAndMax(operation + "-latency", "duration of " + operation + " in ns", timer.nanos());
    }
}
