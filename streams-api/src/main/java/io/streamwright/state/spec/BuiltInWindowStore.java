package io.streamwright.state.spec;

import io.streamwright.DslStoreFormat;
import io.streamwright.state.WindowBytesStoreSupplier;
import io.streamwright.state.WindowStore;
import org.apache.kafka.common.utils.Bytes;

/**
 * Supplies a built-in window store.
 *
 * @param retentionPeriod how long windows are kept after their start, in ms of stream time
 * @param windowSize the window size in ms
 * @param retainDuplicates whether a key can have multiple values in one window
 * @param timeOrdered whether entries are indexed by time, for fast time-range scans across keys
 * @param keyOrdered whether entries are indexed by key, for fast scans of one key
 * @param format the format that the supplier is meant for, see {@link StoreSpec#supplierFormat}
 */
public record BuiltInWindowStore(
        String name,
        StoreLocation location,
        long retentionPeriod,
        long windowSize,
        boolean retainDuplicates,
        boolean timeOrdered,
        boolean keyOrdered,
        DslStoreFormat format)
        implements WindowBytesStoreSupplier {
    private static final long MIN_SEGMENT_INTERVAL_MS = 60_000;

    /**
     * Requires {@code 0 <= windowSize <= retentionPeriod}, and that at least one of {@code timeOrdered} and {@code
     * keyOrdered} is true.
     */
    public BuiltInWindowStore {
        if (retentionPeriod < 0 || windowSize < 0) {
            throw new IllegalArgumentException("window store " + name + ": retention=" + retentionPeriod
                    + " ms and window size=" + windowSize + " ms cannot be negative");
        }
        if (windowSize > retentionPeriod) {
            throw new IllegalArgumentException("window store " + name + ": a retention of " + retentionPeriod
                    + " ms would drop windows of " + windowSize + " ms before they end: give at least that");
        }
        if (!timeOrdered && !keyOrdered) {
            throw new IllegalArgumentException(
                    "window store " + name + ": entries must be ordered by time, by key or both");
        }
    }

    /** Creates a supplier that is meant for any format. */
    public BuiltInWindowStore(
            String name,
            StoreLocation location,
            long retentionPeriod,
            long windowSize,
            boolean retainDuplicates,
            boolean timeOrdered,
            boolean keyOrdered) {
        this(
                name,
                location,
                retentionPeriod,
                windowSize,
                retainDuplicates,
                timeOrdered,
                keyOrdered,
                DslStoreFormat.HEADERS);
    }

    /** Creates a supplier with a single index: by time if {@code timeOrdered}, otherwise by key. */
    public BuiltInWindowStore(
            String name,
            StoreLocation location,
            long retentionPeriod,
            long windowSize,
            boolean retainDuplicates,
            boolean timeOrdered) {
        this(name, location, retentionPeriod, windowSize, retainDuplicates, timeOrdered, !timeOrdered);
    }

    public BuiltInWindowStore meantFor(DslStoreFormat newFormat) {
        return new BuiltInWindowStore(
                name, location, retentionPeriod, windowSize, retainDuplicates, timeOrdered, keyOrdered, newFormat);
    }

    @Override
    public long segmentIntervalMs() {
        return Math.max(retentionPeriod / 2, MIN_SEGMENT_INTERVAL_MS);
    }

    @Override
    public WindowStore<Bytes, byte[]> get() {
        return StoreProvider.installed().windowBytesStore(this);
    }

    @Override
    public String metricsScope() {
        return switch (location) {
            case PERSISTENT -> "rocksdb-window";
            case IN_MEMORY -> "in-memory-window";
        };
    }
}
