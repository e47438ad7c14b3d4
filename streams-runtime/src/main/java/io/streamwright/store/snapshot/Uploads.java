package io.streamwright.store.snapshot;

import io.streamwright.loop.Clock;
import io.streamwright.loop.Nonces;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/**
 * Keeps the snapshots of an instance's active stores recent, one store at a time.
 *
 * <p><b>Rule: the changelog's tail is the increment of a snapshot, which is replaced only when that tail is long or about to
 * lose tombstones.</b> So the uploaded bytes follow the changes, and each snapshot stands alone.
 *
 * <p>When a snapshot is due follows from the bucket's content, so restarts and rebalances neither cause nor postpone one.
 * Uploads need no fencing: a zombie's store also equals its committed changelog at some offset.
 *
 * <p>A snapshot is replaced when its tail has a fifth as many records as it has rows, when the store has changed and it
 * is older than half of the changelog's {@code delete.retention.ms}, or when it is a day old.
 *
 * <p>Thread-safe.
 */
public final class Uploads {
    /** The snapshot before the newest stays, for downloads in progress and in case of damage. */
    private static final int KEPT = 2;

    /** A tail is long if it has one offset for so many rows of the snapshot. Each change thus costs the upload of that many rows. */
    private static final int ROWS_PER_TAIL_OFFSET = 5;

    /** The age at which a snapshot is renewed although its store has not changed, so that it does not look abandoned. */
    private static final long RENEWAL_MS = TimeUnit.DAYS.toMillis(1);

    /** The age at which any snapshot of the application is deleted, such as one of a former topic, store or format. */
    private static final long ABANDONED_MS = TimeUnit.DAYS.toMillis(7);

    /** A store that has all records of its changelog may still be before their marker. */
    private static final int COMMIT_MARKER = 1;

    private static final long RETRY_MS = 60_000;

    private final String applicationId;
    private final long intervalMs;
    private final SnapshotFiles files;
    private final SnapshotReports reports;
    private final Transfers transfers;
    private final Clock clock;

    /** Owner: the running transfer. */
    private long sweepAtMs = Long.MIN_VALUE;

    Uploads(
            String applicationId,
            long intervalMs,
            SnapshotFiles files,
            SnapshotReports reports,
            Executor threads,
            Clock clock) {
        this.applicationId = applicationId;
        this.intervalMs = Math.min(intervalMs, RENEWAL_MS);
        this.files = files;
        this.reports = reports;
        this.transfers = new Transfers(threads, 1);
        this.clock = clock;
    }

    /** Uploads a snapshot if one is due, deletes old ones, and returns the time until the next check. */
    private long update(SnapshotStore store, SnapshotName reached) throws IOException {
        List<String> objects = files.bucket().list(reached.series());
        // An earlier snapshot that is ahead has records that the log has lost, whose offsets are now used again.
        Predicate<SnapshotName> isLost =
                name -> name.timeMs() <= reached.timeMs() && name.position() > reached.position();
        List<SnapshotName> kept = SnapshotName.completeIn(objects).stream()
                .filter(isLost.negate())
                .limit(KEPT)
                .toList();
        files.delete(objects, name -> name.timeMs() <= reached.timeMs() && !kept.contains(name));
        if (!kept.isEmpty()) {
            SnapshotName newest = kept.getFirst();
            long ageMs = ageMs(newest.timeMs());
            if (ageMs < intervalMs) {
                return intervalMs - ageMs;
            }
            if (ageMs < RENEWAL_MS && !needsReplacement(newest, reached.position(), store)) {
                return Math.min(RENEWAL_MS - ageMs, intervalMs);
            }
        }
        if (reached.position() > 0) {
            try (FrozenStore frozen = store.freeze()) {
                var name = new SnapshotName(reached.series(), clock.nowMs(), frozen.position(), reached.nonce());
                reports.uploaded(name, files.upload(name, frozen, store.parts()));
            }
            files.delete(objects, name -> kept.indexOf(name) == KEPT - 1);
        }
        return intervalMs;
    }

    private boolean needsReplacement(SnapshotName snapshot, long endOffset, SnapshotStore store) throws IOException {
        long tailOffsets = endOffset - snapshot.position() - COMMIT_MARKER;
        if (tailOffsets <= 0) {
            return false;
        }
        try {
            SnapshotManifest manifest = files.manifest(snapshot);
            // The other half of the retention is left for the next check, the upload and a restore.
            return tailOffsets >= manifest.rows() / ROWS_PER_TAIL_OFFSET
                    || ageMs(manifest.checkpoint().timeMs())
                            >= store.tombstoneRetentionMs().orElse(Long.MAX_VALUE) / 2;
        } catch (DamagedSnapshotException e) {
            reports.damaged(snapshot, e);
            return true;
        }
    }

    private long ageMs(long timeMs) {
        return Math.abs(clock.nowMs() - timeMs);
    }

    private void sweepIfDue() throws IOException {
        long nowMs = clock.nowMs();
        if (nowMs >= sweepAtMs) {
            sweepAtMs = nowMs + RENEWAL_MS;
            files.delete(files.bucket().list(applicationId + "/"), name -> nowMs - name.timeMs() > ABANDONED_MS);
        }
    }

    /** When the snapshots of one store are next checked. Its methods are for the store's owner, and never wait. */
    public final class Schedule implements AutoCloseable {
        private final SnapshotStore store;
        private Runnable transfer = () -> {};

        // Volatile: the owner sets it to never when it queues a transfer, which sets it again when it ends.
        private volatile long dueMs = Long.MIN_VALUE;

        Schedule(SnapshotStore store) {
            this.store = store;
        }

        public boolean isDue() {
            return clock.monotonicMs() >= dueMs;
        }

        /** Queues the check, for a store that has all of its changelog. */
        public void start(Uuid topicId, long endOffset) {
            var reached = new SnapshotName(
                    SnapshotName.series(applicationId, store, topicId), clock.nowMs(), endOffset, Nonces.next());
            dueMs = Long.MAX_VALUE;
            transfer = () -> run(reached);
            transfers.add(transfer);
        }

        private void run(SnapshotName reached) {
            long waitMs = Math.min(RETRY_MS, intervalMs);
            try {
                waitMs = update(store, reached);
                sweepIfDue();
            } catch (Throwable e) {
                reports.failed("update the snapshots of", store, e);
            } finally {
                dueMs = clock.monotonicMs() + waitMs;
            }
        }

        @Override
        public void close() {
            transfers.remove(transfer);
        }
    }
}
