package io.streamwright.state;

import org.apache.kafka.common.utils.Bytes;

/**
 * Supplies a built-in session store.
 *
 * @param retentionPeriod how long sessions are kept after their end, in ms of stream time
 * @param timeOrdered whether sessions are indexed by end time as well as by key, for fast time-range scans
 */
public record BuiltInSessionStore(String name, StoreLocation location, long retentionPeriod, boolean timeOrdered)
        implements SessionBytesStoreSupplier {
    private static final long MIN_SEGMENT_INTERVAL_MS = 60_000;

    /** Rejects a negative retention period. */
    public BuiltInSessionStore {
        if (retentionPeriod < 0) {
            throw new IllegalArgumentException(
                    "session store " + name + ": a retention cannot be negative: " + retentionPeriod + " ms");
        }
    }

    @Override
    public long segmentIntervalMs() {
        return Math.max(retentionPeriod / 2, MIN_SEGMENT_INTERVAL_MS);
    }

    @Override
    public SessionStore<Bytes, byte[]> get() {
        return StoreProvider.installed().sessionBytesStore(this);
    }

    @Override
    public String metricsScope() {
        return switch (location) {
            case PERSISTENT -> "rocksdb-session";
            case IN_MEMORY -> "in-memory-session";
        };
    }
}
