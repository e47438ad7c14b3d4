package io.streamwright.store.snapshot;

import io.streamwright.errors.ProcessorStateException;
import io.streamwright.store.committed.CommittedStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** A store partition that has snapshots. Thread-safe, except for {@link #load}. */
public interface SnapshotStore {
    String name();

    int partition();

    /** Describes how the entries are laid out. Only stores with equal descriptions share snapshots. */
    String format();

    /** Returns the number of its parts: one for the rows, and one for each index. */
    int parts();

    /** Returns the changelog's {@code delete.retention.ms} as of the last restore; empty if it is not compacted. */
    OptionalLong tombstoneRetentionMs();

    /**
     * Returns the entries as of the last commit.
     *
     * @throws java.util.concurrent.CancellationException if the store is restoring or closed
     */
    FrozenStore freeze();

    /** See {@link CommittedStorage#prepareLoad}. */
    CommittedStorage.Load prepareLoad(List<Path> files) throws IOException;

    /**
     * Replaces the store's content, on the thread that owns it. If the storage refuses the files, as an older RocksDB may,
     * this empties the store and returns the reason.
     */
    Optional<ProcessorStateException> load(SnapshotManifest manifest, List<CommittedStorage.Load> parts);
}
