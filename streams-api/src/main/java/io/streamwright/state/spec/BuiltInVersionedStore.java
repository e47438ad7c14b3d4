package io.streamwright.state.spec;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableSortedMap;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.VersionedBytesStoreSupplier;
import java.util.NavigableMap;
import org.apache.kafka.common.utils.Bytes;

/**
 * Supplies a built-in versioned store.
 *
 * @param historyRetentionMs how long older versions are kept, in stream time
 * @param segmentIntervalMs the granularity with which older versions expire, in stream time
 */
public record BuiltInVersionedStore(
        String name, StoreLocation location, long historyRetentionMs, long segmentIntervalMs)
        implements VersionedBytesStoreSupplier {
    private static final long MIN_SEGMENT_INTERVAL_MS = 2_000;

    /** The default number of time segments for a history retention of up to so many ms. */
    private static final NavigableMap<Long, Integer> SEGMENTS =
            ImmutableSortedMap.of(60_000L, 3, 300_000L, 5, 3_600_000L, 12, Long.MAX_VALUE, 24);

    /** Rejects a negative history retention and a segment interval below 1 ms. */
    public BuiltInVersionedStore {
        if (historyRetentionMs < 0) {
            throw new IllegalArgumentException("versioned store " + name + ": historyRetention=" + historyRetentionMs
                    + " ms cannot be negative; zero keeps the newest versions only");
        }
        if (segmentIntervalMs < 1) {
            throw new IllegalArgumentException("versioned store " + name + ": segmentInterval=" + segmentIntervalMs
                    + " ms must be at least 1; leave it out to have one that fits the history retention");
        }
    }

    /** Returns a supplier whose segment interval is derived from the history retention. */
    public static BuiltInVersionedStore of(String name, StoreLocation location, long historyRetentionMs) {
        int segments = requireNonNull(SEGMENTS.ceilingEntry(historyRetentionMs)).getValue();
        long intervalMs = Math.max(MIN_SEGMENT_INTERVAL_MS, historyRetentionMs / segments);
        return new BuiltInVersionedStore(name, location, historyRetentionMs, intervalMs);
    }

    @Override
    public KeyValueStore<Bytes, byte[]> get() {
        return StoreProvider.installed().versionedBytesStore(this);
    }

    @Override
    public String metricsScope() {
        return switch (location) {
            case PERSISTENT -> "rocksdb";
            case IN_MEMORY -> "in-memory";
        };
    }
}
