package io.streamwright.store.rocksdb;

import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import io.streamwright.errors.ProcessorStateException;
import io.streamwright.loop.Heartbeat;
import io.streamwright.loop.Pause;
import io.streamwright.metrics.MetricGroup;
import io.streamwright.processor.TaskId;
import io.streamwright.settings.Dialect;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.Checkpoint;
import io.streamwright.store.committed.CommittedStorage;
import io.streamwright.store.committed.CommittedStore;
import io.streamwright.store.committed.FlushLimits;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.RowTime;
import io.streamwright.store.committed.StoreInvariantException;
import io.streamwright.store.committed.StoreLayout;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.store.committed.TimeMarks;
import io.streamwright.store.committed.ValueLayout;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the committed entries and changelog offsets of one task's persistent stores in one RocksDB database.
 *
 * <p>The changelog is the write-ahead log, so RocksDB's own is off: a killed process loses unflushed writes. Entries
 * and offsets still never disagree. They are written in one batch, and a flush takes all column families as of the same
 * batch ({@code atomic_flush}). A restart therefore finds the state after some batch, offsets included, and restores
 * the rest from the changelog.
 *
 * <p>One thread writes at a time; the heap cache in front of this storage ensures that. RocksDB flushes and compacts on
 * threads of its own.
 */
final class RocksDbStorage implements CommittedStorage {
    private static final Logger LOG = LoggerFactory.getLogger(RocksDbStorage.class);
    static final String DATABASE = "rocksdb";
    private static final String PREPARED_FILE = "commit.sst";

    private final DirectoryLock lock;
    private final ColumnFamilies families;
    private final UnflushedRows.Buffer buffer;

    private final Map<String, StoreLayout> layouts = new HashMap<>();
    private final Map<String, RocksDbStore> stores = new HashMap<>();
    private final Map<String, Long> positions = new HashMap<>();
    private final Map<String, Checkpoint> initialCheckpoints = new HashMap<>();
    /**
     * Write options that disable RocksDB's write-ahead log. They also make each memtable insertion start its search at
     * the previous one, because batches are sorted.
     */
    private final WriteOptions withoutLog =
            new WriteOptions().setDisableWAL(true).setMemtableInsertHintPerBatch(true);

    /** The space that the next batch reserves, since growing would copy it several times. Unused pages take no memory. */
    private int expectedBatchBytes;

    /** The ingestions of the current batch, or of one that has failed. */
    private final List<Ingestion> ingestions = new ArrayList<>();

    private final long minFileBytes;

    private boolean isTemporary;

    private RocksDbStorage(DirectoryLock lock, ColumnFamilies families, FlushLimits limits) {
        this.minFileBytes = limits.smallestFileBytes();
        this.lock = lock;
        this.families = families;
        this.buffer = UnflushedRows.PROCESS.of(families);
    }

    static RocksDbStorage open(
            TaskId taskId,
            DirectoryLock lock,
            List<StoreLayout> stores,
            FlushLimits limits,
            Map<String, Object> configs) {
        Path directory = lock.directory().resolve(DATABASE);
        ColumnFamilies families;
        try {
            families = ColumnFamilies.open(directory, stores, limits.writeBufferBytes(), configs);
        } catch (RocksDBException e) {
            throw new ProcessorStateException(
                    "cannot open the state of task " + taskId + " in " + directory + ": " + e.getMessage()
                            + "; if its files are damaged, " + rebuildAdvice(taskId, stores),
                    e);
        }
        RocksDbStorage storage = new RocksDbStorage(lock, families, limits);
        stores.forEach(store -> storage.layouts.put(store.name(), store));
        try {
            stores.forEach(store -> storage.add(taskId, store));
        } catch (Throwable e) {
            storage.release();
            throw e;
        }
        return storage;
    }

    private void add(TaskId taskId, StoreLayout layout) {
        String name = layout.name();
        RocksDbStore store = new RocksDbStore(name, families);
        stores.put(name, store);
        try {
            buffer.write(new Ingestion(families, name, withoutLog)::recover);
        } catch (RocksDBException e) {
            throw store.failed("continue a restore", e);
        }
        if (read(store, loadingKey(name)) != null) {
            rebuild(taskId, layout, "was being deleted or loaded from a snapshot when the process ended");
        }
        byte[] position = read(store, bytesOf(name));
        if (position == null) {
            if (!store.isEmpty()) {
                throw refusal(
                        taskId, name, "holds entries but no position; " + rebuildAdvice(taskId, layouts.values()));
            }
            return;
        }
        StorePosition found = StorePosition.fromBytes(position);
        byte[] checkpoint = read(store, CheckpointFormat.key(name));
        byte[] revision = read(store, CheckpointFormat.revisionKey(name));
        positions.put(name, found.position());
        initialCheckpoints.put(
                name,
                checkpoint == null
                        ? estimateCheckpoint(layout, found)
                        : CheckpointFormat.decode(name, checkpoint, read(store, CheckpointFormat.marksKey(name)))
                                .withRevision(revision == null ? 0 : Longs.fromByteArray(revision)));
        if (layout.changelog().isPresent() && !StorePosition.changelogOf(layout).equals(found.changelog())) {
            changeChangelog(taskId, layout, found);
        } else if (found.valueLayout() != layout.valueLayout()) {
            changeValueLayout(taskId, layout, found);
        }
    }

    private byte @Nullable [] read(RocksDbStore store, byte[] key) {
        try {
            return families.database().get(families.positions(), key);
        } catch (RocksDBException e) {
            throw store.failed("read the position", e);
        }
    }

    private static byte[] bytesOf(String name) {
        return name.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Estimates when, and up to which offset, a store last matched its changelog, for state that was saved without this
     * information. The time is that of the database's newest file.
     *
     * @param found the changelog position that was saved with the store
     */
    private Checkpoint estimateCheckpoint(StoreLayout layout, StorePosition found) {
        long writtenAtMs = families.database().getLiveFilesMetaData().stream()
                .mapToLong(file -> new File(file.path(), file.fileName()).lastModified())
                .max()
                .orElse(0);
        int commitMarker = layout.hasOwnChangelog() ? 1 : 0;
        return new Checkpoint(Uuid.ZERO_UUID, writtenAtMs, found.position() + commitMarker);
    }

    /**
     * Handles a store whose changelog topic differs from the one saved on disk in {@code found}. If the new topic is a
     * source topic, it has all rows of the table, and the store is emptied to be restored from it.
     *
     * @throws StoreInvariantException if the new topic is a dedicated changelog, which has none of the store's entries
     */
    private void changeChangelog(TaskId taskId, StoreLayout layout, StorePosition found) {
        String change =
                "was written with " + (found.changelog().isEmpty() ? "no changelog" : "changelog " + found.changelog())
                        + ", but the topology gives it " + StorePosition.changelogOf(layout);
        if (layout.hasOwnChangelog()) {
            throw refusal(
                    taskId,
                    layout.name(),
                    change + ", which does not have its entries. Deploy the previous"
                            + " topology and settings, or reset the application together with its input topics."
                            + " Deleting only the local state would lose the entries, unless a rescale has written that changelog; then call cleanUp()");
        }
        rebuild(taskId, layout, change);
    }

    /**
     * Handles a store whose value layout differs from the one saved on disk in {@code found}. A changelog has the same
     * format for all layouts, and has timestamps even for a plain store, so a restore gives more than a conversion.
     *
     * @throws StoreInvariantException if the rows can be neither converted nor restored, or the change is a refused
     *     downgrade
     */
    private void changeValueLayout(TaskId taskId, StoreLayout layout, StorePosition found) {
        ValueLayout from = found.valueLayout();
        RocksDbStore store = named(layout.name());
        Optional<KeyRange> rows =
                store.isEmpty() ? Optional.of(KeyRange.ALL) : layout.rows().in(store);
        if (keepsRows(layout) && layout.valueLayout().covers(from) && rows.isPresent()) {
            LOG.info("store {} of task {} is converted: it {}", layout.name(), taskId, layoutChange(from, layout));
            writeInBulk(new StoreUpdate(
                    layout.name(), found.position(), converted(store, rows.get(), from, layout.valueLayout())));
        } else if (layout.changelog().isEmpty() || isRefusedDowngrade(from, layout)) {
            throw refusal(taskId, layout.name(), refusedChange(taskId, from, layout, layouts.values()));
        } else {
            rebuild(taskId, layout, layoutChange(from, layout));
        }
    }

    private static boolean keepsRows(StoreLayout layout) {
        return layout.changelog().isEmpty() || Dialect.CURRENT.keepsRowsOnFormatChange();
    }

    private static StoreUpdate.Changes converted(RocksDbStore store, KeyRange rows, ValueLayout from, ValueLayout to) {
        return receiver -> {
            try (BytesIterator row = store.iterate(rows, true)) {
                for (; row.isValid(); row.advance()) {
                    receiver.accept(row.key(), to.convert(row.value(), from));
                    Heartbeat.beat();
                }
            }
        };
    }

    static boolean isRefusedDowngrade(ValueLayout from, StoreLayout layout) {
        return keepsRows(layout)
                ? !layout.valueLayout().covers(from)
                : from == ValueLayout.TIMESTAMPED && layout.valueLayout() == ValueLayout.PLAIN;
    }

    static String refusedChange(TaskId taskId, ValueLayout from, StoreLayout layout, Collection<StoreLayout> stores) {
        return layoutChange(from, layout)
                + (layout.valueLayout().covers(from) ? "" : ", which would lose their timestamps or headers")
                + "; deploy the previous topology, or " + rebuildAdvice(taskId, stores);
    }

    private static String layoutChange(ValueLayout from, StoreLayout layout) {
        return "holds values laid out as " + from + ", but the topology asks for " + layout.valueLayout();
    }

    private void rebuild(TaskId taskId, StoreLayout layout, String reason) {
        LOG.info("store {} of task {} is rebuilt from its changelog: it {}", layout.name(), taskId, reason);
        reset(layout.name());
    }

    private StoreInvariantException refusal(TaskId taskId, String store, String problem) {
        return refusal(taskId, families.database().getName(), store, problem);
    }

    static StoreInvariantException refusal(TaskId taskId, String database, String store, String problem) {
        return new StoreInvariantException("store " + store + " of task " + taskId + " in " + database + " " + problem);
    }

    /**
     * Returns the advice, for an error message, on how to rebuild a task's state. Its stores share one directory, so
     * deleting that is advised only if all of them can be restored.
     */
    private static String rebuildAdvice(TaskId taskId, Collection<StoreLayout> stores) {
        List<String> unlogged = stores.stream()
                .filter(store -> store.changelog().isEmpty() && !RowTime.isIndex(store.name()))
                .map(StoreLayout::name)
                .sorted()
                .toList();
        boolean isGlobal = taskId.subtopology() < 0;
        return isGlobal || unlogged.isEmpty()
                ? "stop the application and delete that directory: its stores are then restored from the log"
                : "reset the application together with its input topics. Deleting only the directory would lose stores "
                        + unlogged + ", which have no changelog";
    }

    /** Makes {@link #close} drop the writes that are not flushed. */
    void makeTemporary() {
        isTemporary = true;
    }

    @Override
    public Optional<Checkpoint> initialCheckpoint(String name) {
        return Optional.ofNullable(initialCheckpoints.get(name));
    }

    @Override
    public CommittedStore store(String name) {
        return named(name);
    }

    private RocksDbStore named(String name) {
        return Objects.requireNonNull(stores.get(name), () -> "no store " + name);
    }

    @Override
    public OptionalLong position(String name) {
        Long position = positions.get(name);
        return position == null ? OptionalLong.empty() : OptionalLong.of(position);
    }

    @Override
    public StoreUpdate prepare(StoreUpdate update) {
        if (!(update.changes() instanceof StoreUpdate.Large large)) {
            return update;
        }
        try {
            StoreUpdate.Changes written = new Ingestion(families, update.store(), withoutLog)
                    .write(large.sorted(), large.directory().resolve(PREPARED_FILE));
            return new StoreUpdate(update.store(), update.position(), update.dropped(), written, update.checkpoint());
        } catch (RocksDBException e) {
            throw named(update.store()).failed("prepare a commit", e);
        }
    }

    @Override
    public void write(List<StoreUpdate> updates) {
        try (WriteBatch batch = new WriteBatch(expectedBatchBytes)) {
            recoverFailedIngestions();
            long fileBytes = 0;
            for (StoreUpdate update : updates) {
                fileBytes += add(update, batch);
            }
            expectedBatchBytes = Ints.saturatedCast(batch.getDataSize() * 3 / 2);
            throttle(updates, batch.getDataSize() + fileBytes);
            if (ingestions.isEmpty()) {
                buffer.write(() -> families.database().write(withoutLog, batch));
            } else {
                buffer.change(() -> Ingestion.commit(families, withoutLog, batch));
                for (Ingestion ingestion : ingestions) {
                    buffer.write(ingestion::finish);
                }
                ingestions.clear();
            }
        } catch (RocksDBException e) {
            throw named(updates.getFirst().store()).failed("write a commit", e);
        } finally {
            updates.forEach(update -> named(update.store()).gaps().endWrite());
        }
        updates.forEach(update -> positions.put(update.store(), update.position()));
        if (RocksDbSettings.WRITE_BUFFERS.fillTheCache()) {
            flush(true);
        }
        FreedMemory.PROCESS.returnIfNeeded();
    }

    /**
     * Adds an update to a batch. Many rows go into a file of their own if they are mostly new and rarely read, which is also when their
     * compaction waits. Other rows are better off in a memtable, which merges several batches, and whose file stays in the kernel's cache.
     *
     * @return the size of the rows in a file
     */
    private long add(StoreUpdate update, WriteBatch batch) throws RocksDBException {
        RocksDbStore store = named(update.store());
        if (update.dropped().isPresent()) {
            drop(batch, store, update.dropped().get());
        }
        if (update.changes() instanceof Ingestion.Written written) {
            store.compaction().end(); // these rows are not counted
            store.gaps().startBulkWrite();
            addAsFile(update, written, batch);
            return 0;
        }
        store.gaps().startWrite();
        if (update.changes() instanceof StoreUpdate.Sorted sorted
                && sorted.bytes() >= minFileBytes
                && store.compaction().isDeferred()) {
            addAsFile(update, file -> store.passRows(update, file), batch);
            return sorted.bytes();
        }
        store.passRows(update, (key, value) -> {
            try {
                if (value == null) {
                    batch.delete(store.family(), key.get());
                } else {
                    batch.put(store.family(), key.get(), value);
                }
            } catch (RocksDBException e) {
                throw store.failed("prepare a commit", e);
            }
        });
        putProgress(batch, update);
        return 0;
    }

    private void addAsFile(StoreUpdate update, StoreUpdate.Changes rows, WriteBatch batch) throws RocksDBException {
        var ingestion = new Ingestion(families, update.store(), withoutLog);
        try (WriteBatch progress = new WriteBatch()) {
            putProgress(progress, update);
            buffer.change(() -> ingestion.propose(rows, progress, batch));
        }
        ingestions.add(ingestion);
    }

    /** Completes the files of a failed attempt if their intents were written, and deletes them otherwise. */
    private void recoverFailedIngestions() throws RocksDBException {
        if (!ingestions.isEmpty()) {
            flush(true); // the intents may still be in a memtable
            for (Ingestion failed : ingestions) {
                buffer.write(failed::recover);
            }
            ingestions.clear();
        }
    }

    @Override
    public void writeInBulk(StoreUpdate update) {
        if (update.dropped().isPresent()) { // an SST file that is written from Java cannot delete a range
            CommittedStorage.super.writeInBulk(update);
            return;
        }
        named(update.store()).compaction().end(); // these rows are not counted
        var ingestion = new Ingestion(families, update.store(), withoutLog);
        try (WriteBatch batch = new WriteBatch()) {
            putProgress(batch, update);
            throttle(List.of(update), FlushLimits.DEFAULT.writeBufferBytes()); // the usual size of such a file
            named(update.store()).gaps().startBulkWrite();
            buffer.change(() -> ingestion.prepare(update.changes(), batch));
            buffer.write(ingestion::finish);
        } catch (RocksDBException e) {
            throw named(update.store()).failed("write restored records", e);
        } finally {
            named(update.store()).gaps().endWrite();
        }
        FreedMemory.PROCESS.returnIfNeeded();
        positions.put(update.store(), update.position());
    }

    private void throttle(List<StoreUpdate> updates, long batchBytes) throws RocksDBException {
        long pauseMs = 0;
        for (StoreUpdate update : updates) {
            pauseMs = Math.max(pauseMs, named(update.store()).pauseMs(batchBytes));
        }
        if (pauseMs > 0) {
            Pause.forMs(pauseMs);
        }
    }

    private void putProgress(WriteBatch batch, StoreUpdate update) throws RocksDBException {
        putPosition(batch, update.store(), update.position());
        if (update.checkpoint() != null) {
            putCheckpoint(batch, update.store(), update.checkpoint());
        }
    }

    /** Deletes a range with a range tombstone, unless it has no entries. */
    private static void drop(WriteBatch batch, RocksDbStore store, KeyRange range) throws RocksDBException {
        try (BytesIterator first = store.iterate(range, true);
                BytesIterator last = store.iterate(range, false)) {
            if (first.isValid()) {
                batch.deleteRange(store.family(), first.key().get(), last.key().get());
                batch.delete(store.family(), last.key().get());
            }
        }
    }

    private void putCheckpoint(WriteBatch batch, String store, Checkpoint checkpoint) throws RocksDBException {
        batch.put(families.positions(), CheckpointFormat.key(store), CheckpointFormat.encode(checkpoint));
        if (checkpoint.revision() != 0) {
            batch.put(
                    families.positions(),
                    CheckpointFormat.revisionKey(store),
                    Longs.toByteArray(checkpoint.revision()));
        } else {
            batch.delete(families.positions(), CheckpointFormat.revisionKey(store));
        }
        if (!checkpoint.marks().equals(TimeMarks.NONE)) {
            batch.put(families.positions(), CheckpointFormat.marksKey(store), CheckpointFormat.encodeMarks(checkpoint));
        }
    }

    private void putPosition(WriteBatch batch, String store, long position) throws RocksDBException {
        StoreLayout layout = Objects.requireNonNull(layouts.get(store));
        batch.put(
                families.positions(),
                bytesOf(store),
                StorePosition.of(layout, position).toBytes());
    }

    @Override
    public void flush() {
        flush(false);
    }

    private void flush(boolean waits) {
        try {
            buffer.flush(waits);
        } catch (RocksDBException e) {
            throw new ProcessorStateException(
                    "cannot flush the state in " + families.directory() + ": " + e.getMessage()
                            + "; the next start restores what is missing from the changelogs",
                    e);
        }
    }

    /**
     * Deletes all entries of a store and sets its changelog offset to zero, in one batch: a crash leaves the old or the
     * empty store.
     */
    @Override
    public void reset(String name) {
        RocksDbStore store = named(name);
        store.compaction().end();
        try (WriteBatch batch = new WriteBatch()) {
            drop(batch, store, KeyRange.ALL);
            store.gaps().startWrite();
            putPosition(batch, name, 0);
            batch.delete(families.positions(), loadingKey(name));
            buffer.write(() -> families.database().write(withoutLog, batch));
        } catch (RocksDBException e) {
            throw store.failed("empty the store", e);
        } finally {
            store.gaps().endWrite();
        }
        positions.put(name, 0L);
    }

    @Override
    public Load prepareLoad(List<Path> files) throws IOException {
        for (Path file : files) {
            try (FileChannel written = FileChannel.open(file, StandardOpenOption.WRITE)) {
                written.force(true); // or the ingestion would wait for it
            }
        }
        return (name, position, checkpoint) -> load(named(name), name, files, position, checkpoint);
    }

    /**
     * An ingestion is durable at once, and cannot share a batch with the position. So a durable marker takes the place of
     * the position meanwhile, and a restart that finds it empties the store.
     */
    private void load(RocksDbStore store, String name, List<Path> files, long position, Checkpoint checkpoint) {
        RocksDB database = families.database();
        try (var before = new WriteBatch();
                var after = new WriteBatch()) {
            store.gaps().startBulkWrite();
            if (!files.isEmpty()) {
                before.delete(families.positions(), bytesOf(name));
                before.put(families.positions(), loadingKey(name), new byte[0]);
                buffer.write(() -> database.write(withoutLog, before));
                flush(true);
                buffer.write(() -> SstFiles.ingest(database, store.family(), files));
            }
            after.delete(families.positions(), loadingKey(name));
            putPosition(after, name, position);
            putCheckpoint(after, name, checkpoint);
            buffer.write(() -> database.write(withoutLog, after));
        } catch (RocksDBException e) {
            throw store.failed("load a snapshot", e);
        } finally {
            store.gaps().endWrite();
        }
        positions.put(name, position);
        flush();
    }

    static byte[] loadingKey(String name) {
        return bytesOf("\0loading " + name);
    }

    @Override
    public void publishMetrics(String name, MetricGroup state) {
        named(name).publishMetrics(state);
    }

    @Override
    public void close() {
        try {
            if (!isTemporary) {
                flush(true);
            }
        } finally {
            release();
        }
    }

    private void release() {
        buffer.close();
        stores.values().forEach(RocksDbStore::release);
        try {
            families.close();
        } finally {
            withoutLog.close();
            lock.close();
        }
    }
}
