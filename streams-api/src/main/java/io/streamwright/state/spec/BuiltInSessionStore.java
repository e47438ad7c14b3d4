package io.streamwright.state.spec;

import io.streamwright.DslStoreFormat;
import io.streamwright.state.SessionBytesStoreSupplier;
import io.streamwright.state.SessionStore;
import org.apache.kafka.common.utils.Bytes;

/**
 * Supplies a built-in session store.
 *
 * @param retentionPeriod how long sessions are kept after their end, in ms of stream time
 * @param timeOrdered whether sessions are indexed by end time as well as by key, for fast time-range scans
 * @param format the format that the supplier is meant for, see {@link StoreSpec#supplierFormat}
 */
public record BuiltInSessionStore(
        String name, StoreLocation location, long retentionPeriod, boolean timeOrdered, DslStoreFormat format)
        implements SessionBytesStoreSupplier {
    private static final long MIN_SEGMENT_INTERVAL_MS = 60_000;

    /** Rejects a negative retention period. */
    public BuiltInSessionStore {
        if (retentionPeriod < 0) {
            throw new IllegalArgumentException(
                    "session store " + name + ": a retention cannot be negative: " + retentionPeriod + " ms");
        }
    }

    /** Creates a supplier that is meant for any format. */
    public BuiltInSessionStore(String name, StoreLocation location, long retentionPeriod, boolean timeOrdered) {
        this(name, location, retentionPeriod, timeOrdered, DslStoreFormat.HEADERS);
    }

    public BuiltInSessionStore meantFor(DslStoreFormat newFormat) {
        return new BuiltInSessionStore(name, location, retentionPeriod, timeOrdered, newFormat);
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
