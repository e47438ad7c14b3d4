package io.streamwright.state;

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

    /**
     * Maps a versioned store's history retention to the number of time segments into which its history is divided by
     * default. Longer retentions get more segments.
     */
    private enum Steps {
        UP_TO_A_MINUTE(60_000, 3),
        UP_TO_FIVE_MINUTES(300_000, 5),
        UP_TO_AN_HOUR(3_600_000, 12),
        LONGER(Long.MAX_VALUE, 24);

        private final long maxRetentionMs;
        private final long count;

        Steps(long maxRetentionMs, long count) {
            this.maxRetentionMs = maxRetentionMs;
            this.count = count;
        }
    }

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
    static BuiltInVersionedStore of(String name, StoreLocation location, long historyRetentionMs) {
        for (Steps steps : Steps.values()) {
            if (historyRetentionMs <= steps.maxRetentionMs) {
                long intervalMs = Math.max(MIN_SEGMENT_INTERVAL_MS, historyRetentionMs / steps.count);
                return new BuiltInVersionedStore(name, location, historyRetentionMs, intervalMs);
            }
        }
        throw new IllegalStateException("no steps for a retention of " + historyRetentionMs + " ms");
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
