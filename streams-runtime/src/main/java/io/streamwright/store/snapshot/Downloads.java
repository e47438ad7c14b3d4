package io.streamwright.store.snapshot;

import io.streamwright.loop.Clock;
import io.streamwright.loop.Pause;
import io.streamwright.store.committed.CommittedStorage;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Fetches snapshots for the empty stores of an instance.
 *
 * <p>Reading a changelog meanwhile would take network and processors from the faster way. So restores wait, but only
 * while the bucket is faster: they grant it {@link #PATIENCE_MS}, and each byte earns some of that back. After that they
 * read their changelogs, and a snapshot that arrives is loaded if it is still ahead.
 *
 * <p>If the download of a file breaks, that file is requested up to five more times.
 *
 * <p>Thread-safe.
 */
public final class Downloads {
    private static final int AT_ONCE = 4;
    private static final long PATIENCE_MS = 3_000;

    /** The least rate for which restores wait: 10 MB a second. */
    private static final long NANOS_PER_BYTE = 100;

    /** How often an object is requested before its snapshot is given up. */
    private static final int MAX_ATTEMPTS = 6;

    /** Doubles with each attempt. */
    private static final long FIRST_BACKOFF_MS = 200;

    private final SnapshotFiles files;
    private final SnapshotReports reports;
    private final Transfers transfers;
    private final Clock clock;
    private final AtomicLong waitUntilNanos = new AtomicLong();

    Downloads(SnapshotFiles files, SnapshotReports reports, Executor threads, Clock clock) {
        this.files = files;
        this.reports = reports;
        this.transfers = new Transfers(threads, AT_ONCE);
        this.clock = clock;
    }

    Download start(SnapshotStore store, String series, Function<SnapshotManifest, Optional<String>> objection) {
        if (transfers.isIdle()) {
            waitUntilNanos.set(clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MS));
        }
        var download = new Download(store, series, objection);
        transfers.add(download.transfer);
        return download;
    }

    private void received(int bytes) {
        long latest = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MS);
        waitUntilNanos.updateAndGet(until -> until + Math.min(bytes * NANOS_PER_BYTE, latest - until));
    }

    /** The search for the most advanced snapshot that fits one store. Its methods are for the store's owner. */
    public final class Download implements AutoCloseable {
        private final SnapshotStore store;
        private final String series;
        private final Function<SnapshotManifest, Optional<String>> objection;
        private final Runnable transfer = this::run;

        /** Completed by the transfer or by {@link #close}. The one that comes second deletes the local files. */
        private final CompletableFuture<Optional<Fetched>> result = new CompletableFuture<>();

        private final List<Path> localFiles = new ArrayList<>();

        private Download(SnapshotStore store, String series, Function<SnapshotManifest, Optional<String>> objection) {
            this.store = store;
            this.series = series;
            this.objection = objection;
        }

        public boolean isDone() {
            return result.isDone();
        }

        /** Returns whether the store should not read its changelog yet. */
        public boolean isWorthWaitingFor() {
            return !isDone() && clock.nanoTime() - waitUntilNanos.get() < 0;
        }

        /** Loads the snapshot that has arrived, if it is ahead of {@code position}. Returns whether the store has changed. */
        public boolean loadIfAhead(long position) {
            Fetched fetched = result.getNow(Optional.empty()).orElse(null);
            if (fetched == null || fetched.manifest().position() <= position) {
                return false;
            }
            store.load(fetched.manifest(), fetched.parts())
                    .ifPresentOrElse(
                            refusal -> reports.damaged(fetched.name(), refusal), () -> reports.loaded(fetched.name()));
            return true;
        }

        /** Ends the transfer, and deletes its local files. Call it once. */
        @Override
        public void close() {
            transfers.remove(transfer);
            finish(Optional.empty());
        }

        private void finish(Optional<Fetched> outcome) {
            if (!result.complete(outcome)) {
                discardFiles();
            }
        }

        private void discardFiles() {
            localFiles.forEach(SnapshotFiles::discard);
            localFiles.clear();
        }

        private void run() {
            Optional<Fetched> found = Optional.empty();
            try {
                found = search();
            } catch (Throwable e) {
                reports.failed("download a snapshot of", store, e);
            } finally {
                finish(found);
            }
        }

        private Optional<Fetched> search() throws IOException {
            List<SnapshotName> damaged = new ArrayList<>();
            List<String> objects = files.bucket().list(series);
            try {
                for (SnapshotName name : SnapshotName.completeIn(objects)) {
                    try {
                        SnapshotManifest manifest = retrying(name, () -> files.manifest(name));
                        Optional<String> reason = objection.apply(manifest);
                        if (reason.isEmpty()) {
                            return Optional.of(fetch(name, manifest));
                        }
                        reports.unfit(name, reason.get());
                    } catch (DamagedSnapshotException e) {
                        reports.damaged(name, e);
                        damaged.add(name);
                        discardFiles();
                    }
                }
                return Optional.empty();
            } finally {
                delete(objects, damaged);
            }
        }

        /** Deletes damaged snapshots, so that the task uploads another even if its store does not change. */
        private void delete(List<String> objects, List<SnapshotName> damaged) {
            try {
                files.delete(objects, damaged::contains);
            } catch (IOException e) {
                reports.failed("delete a damaged snapshot of", store, e);
            }
        }

        private Fetched fetch(SnapshotName name, SnapshotManifest manifest) throws IOException {
            List<CommittedStorage.Load> parts = new ArrayList<>();
            for (int part = 0; part < store.parts(); part++) {
                List<Path> ofPart = new ArrayList<>();
                for (int index = 0; index < manifest.tables().size(); index++) {
                    SnapshotManifest.Table table = manifest.tables().get(index);
                    if (table.part() == part) {
                        Path file = files.newFile();
                        localFiles.add(file);
                        String object = name.table(index);
                        ofPart.add(retrying(name, () -> files.download(object, table, file, this::progress)));
                    }
                }
                parts.add(store.prepareLoad(ofPart));
            }
            return new Fetched(name, manifest, parts);
        }

        /** Repeats the read of one object, so that a broken connection does not cost the tables that have arrived. */
        private <T> T retrying(SnapshotName name, Read<T> read) throws IOException {
            for (int attempt = 1; ; attempt++) {
                try {
                    return read.run();
                } catch (DamagedSnapshotException | NoSuchFileException e) {
                    throw e; // the bucket has answered, and would answer the same
                } catch (IOException e) {
                    if (attempt == MAX_ATTEMPTS || isDone()) {
                        throw e;
                    }
                    reports.retrying(name, attempt, e);
                    Pause.forMs(FIRST_BACKOFF_MS << (attempt - 1));
                }
            }
        }

        private void progress(int bytes) {
            if (isDone()) {
                throw new CancellationException("the restore has ended");
            }
            received(bytes);
        }
    }

    private interface Read<T> {
        T run() throws IOException;
    }

    private record Fetched(SnapshotName name, SnapshotManifest manifest, List<CommittedStorage.Load> parts) {}
}
