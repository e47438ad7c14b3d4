package io.streamwright.store.snapshot;

import io.streamwright.loop.Causes;
import io.streamwright.loop.Clock;
import io.streamwright.metrics.MetricGroup;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs and counts what happens to the snapshots of an instance. Thread-safe. */
final class SnapshotReports {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotReports.class);

    /** A bucket that is down fails for every store, so its warnings are limited to one in this time. */
    private static final long WARNING_INTERVAL_MS = 60_000;

    private final String location;
    private final Clock clock;
    private final LongAdder uploads = new LongAdder();
    private final LongAdder loads = new LongAdder();
    private final LongAdder failures = new LongAdder();

    // Guarded by this object's monitor.
    private long warnAtMs = Long.MIN_VALUE;

    SnapshotReports(String location, Clock clock) {
        this.location = location;
        this.clock = clock;
    }

    void publish(MetricGroup instance) {
        instance.total("snapshot-upload", "snapshots uploaded", uploads::sum);
        instance.total("snapshot-load", "stores loaded from snapshots", loads::sum);
        instance.total("snapshot-failure", "failed transfers and damaged snapshots", failures::sum);
    }

    void uploaded(SnapshotName name, long bytes) {
        LOG.debug("uploaded snapshot={} bytes={}", name, bytes);
        uploads.increment();
    }

    void loaded(SnapshotName name) {
        LOG.info("loaded snapshot={}, and restoring from offset {}", name, name.position());
        loads.increment();
    }

    void unfit(SnapshotName name, String reason) {
        LOG.info("snapshot {} is ignored: {}", name, reason);
    }

    void retrying(SnapshotName name, int attempt, Exception cause) {
        LOG.info("the download of snapshot={} is tried again after attempt={}: {}", name, attempt, cause.toString());
        failures.increment();
    }

    void damaged(SnapshotName name, Exception cause) {
        LOG.warn(
                "snapshot {} in {} is ignored, which only makes the restore slower: {}",
                name,
                location,
                Causes.message(cause));
        failures.increment();
    }

    void failed(String action, SnapshotStore store, Throwable cause) {
        if (cause instanceof CancellationException) {
            LOG.debug(
                    "no need to {} store={} partition={}: {}",
                    action,
                    store.name(),
                    store.partition(),
                    Causes.message(cause));
            return;
        }
        String format =
                "cannot {} store={} partition={} in {}: {}. Processing continues, and restores read the changelog. Check state.snapshot.location and the permissions to list, read, write and delete there";
        if (isWarningDue()) {
            LOG.warn(format, action, store.name(), store.partition(), location, cause.toString());
        }
        LOG.debug("cannot {} store={} partition={}", action, store.name(), store.partition(), cause);
        failures.increment();
    }

    private synchronized boolean isWarningDue() {
        long nowMs = clock.monotonicMs();
        if (nowMs < warnAtMs) {
            return false;
        }
        warnAtMs = nowMs + WARNING_INTERVAL_MS;
        return true;
    }
}
