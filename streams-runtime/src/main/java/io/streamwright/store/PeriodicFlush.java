package io.streamwright.store;

import io.streamwright.loop.Clock;
import io.streamwright.store.committed.CommittedStorage;
import java.util.List;

/**
 * Flushes a task's stores if they have changed and the last such flush is ten minutes old, however few the changes.
 *
 * <p>This bounds what a store without a changelog loses in a crash. It also bounds how outdated any other store then
 * appears, which must stay below the changelog's tombstone retention (a day by default on Kafka) to avoid a rebuild.
 *
 * <p>Confined to the thread that owns the stores.
 */
final class PeriodicFlush {
    private static final long INTERVAL_MS = 600_000;

    private final List<CommittedStorage> storages;
    private final Clock clock;
    private long flushedAtMs;
    private boolean changed;

    PeriodicFlush(List<CommittedStorage> storages, Clock clock) {
        this.storages = storages;
        this.clock = clock;
        this.flushedAtMs = clock.nowMs();
    }

    /** Counts the interval from a checkpoint found on disk, so that frequent crashes cannot keep it from being renewed. */
    void foundCheckpoint(long timeMs) {
        flushedAtMs = Math.min(flushedAtMs, timeMs);
    }

    void changed() {
        changed = true;
    }

    /** Starts a flush if one is due, and returns whether it was. */
    boolean flushIfDue() {
        if (!changed || clock.nowMs() - flushedAtMs < INTERVAL_MS) {
            return false;
        }
        storages.forEach(CommittedStorage::flush);
        flushedAtMs = clock.nowMs();
        changed = false;
        return true;
    }
}
