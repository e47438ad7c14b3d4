package io.streamwright.store.snapshot;

import com.google.common.io.ByteStreams;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.streamwright.KeyValue;
import io.streamwright.loop.Nonces;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.PersistentStorageProvider;
import io.streamwright.store.committed.TableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.apache.kafka.common.utils.Bytes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the files of snapshots between a bucket and the local disk. Calls block. Thread-safe.
 *
 * @param scratch the directory for files on their way, on the file system of the stores
 */
record SnapshotFiles(Bucket bucket, Path scratch) {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFiles.class);

    /** The size of the entries in a table. It bounds the local disk space of an upload, and what a failed request repeats. */
    private static final long TABLE_BYTES = 64L << 20;

    /** Direct, so that the bytes are not copied through the heap. One for each thread, since only a collection frees it. */
    private static final ThreadLocal<ByteBuffer> BUFFER =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(256 << 10));

    /** Uploads the tables of a store's parts, and then the manifest. Returns the size of the tables. */
    long upload(SnapshotName name, FrozenStore store, int parts) throws IOException {
        List<SnapshotManifest.Table> tables = new ArrayList<>();
        Path file = newFile();
        try {
            for (int part = 0; part < parts; part++) {
                List<KeyValue<Bytes, byte[]>> batch = store.read(part, KeyRange.ALL);
                while (!batch.isEmpty()) {
                    batch = writeTable(file, store, part, batch);
                    bucket.put(name.table(tables.size()), file);
                    tables.add(describe(file, part));
                }
            }
            Files.write(
                    file,
                    new SnapshotManifest(store.position(), store.checkpoint(), tables, store.rowsRead()).toBytes(name));
            bucket.put(name.manifest(), file);
        } finally {
            discard(file);
        }
        return tables.stream().mapToLong(SnapshotManifest.Table::sizeBytes).sum();
    }

    /** Returns the first batch of entries that did not fit. */
    private static List<KeyValue<Bytes, byte[]>> writeTable(
            Path file, FrozenStore store, int part, List<KeyValue<Bytes, byte[]>> first) throws IOException {
        List<KeyValue<Bytes, byte[]>> batch = first;
        try (TableFiles.Writer table =
                PersistentStorageProvider.installed().tableFiles().create(file)) {
            for (long bytes = 0; bytes < TABLE_BYTES && !batch.isEmpty(); ) {
                for (KeyValue<Bytes, byte[]> entry : batch) {
                    table.add(entry.key, entry.value);
                    bytes += (long) entry.key.get().length + entry.value.length;
                }
                batch = store.read(part, KeyRange.ALL.beyond(batch.getLast().key, true));
            }
            table.finish();
        }
        return batch;
    }

    private static SnapshotManifest.Table describe(Path file, int part) throws IOException {
        try (var in = new CheckedInputStream(Files.newInputStream(file), new CRC32C())) {
            return new SnapshotManifest.Table(
                    part, ByteStreams.exhaust(in), in.getChecksum().getValue());
        }
    }

    SnapshotManifest manifest(SnapshotName name) throws IOException {
        try (InputStream in = Channels.newInputStream(bucket.get(name.manifest()))) {
            return SnapshotManifest.of(name, in.readNBytes(SnapshotManifest.MAX_BYTES));
        }
    }

    /**
     * Downloads a table, and checks it. Returns {@code file}, whose content it has replaced.
     *
     * @param progress receives the size of each chunk, and may throw to end the download
     */
    Path download(String object, SnapshotManifest.Table expected, Path file, IntConsumer progress) throws IOException {
        var checksum = new CRC32C();
        ByteBuffer buffer = BUFFER.get();
        long sizeBytes = 0;
        try (FileChannel out = FileChannel.open(
                        file,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE);
                ReadableByteChannel in = open(object)) {
            while (sizeBytes <= expected.sizeBytes() && in.read(buffer.clear()) >= 0) {
                sizeBytes += buffer.position();
                progress.accept(buffer.position());
                checksum.update(buffer.flip());
                for (buffer.flip(); buffer.hasRemaining(); ) {
                    out.write(buffer);
                }
            }
        }
        if (sizeBytes < expected.sizeBytes()) {
            throw new DamagedSnapshotException(
                    object + " ends after " + sizeBytes + " of " + expected.sizeBytes() + " bytes");
        }
        if (checksum.getValue() != expected.checksum()) {
            throw new DamagedSnapshotException(object + " has a wrong checksum");
        }
        return file;
    }

    private ReadableByteChannel open(String table) throws IOException {
        try {
            return bucket.get(table);
        } catch (NoSuchFileException e) {
            throw new DamagedSnapshotException(table + " is missing");
        }
    }

    /** Deletes those of the objects that belong to certain snapshots, the manifests first. */
    void delete(List<String> objects, Predicate<SnapshotName> which) throws IOException {
        List<String> rest = new ArrayList<>();
        for (String object : objects) {
            Optional<SnapshotName> name = SnapshotName.of(object).filter(which);
            if (name.isPresent() && name.get().manifest().equals(object)) {
                bucket.delete(object);
            } else if (name.isPresent()) {
                rest.add(object);
            }
        }
        for (String object : rest) {
            bucket.delete(object);
        }
    }

    /** Returns an unused path in the scratch directory. */
    Path newFile() throws IOException {
        return Files.createDirectories(scratch).resolve(Long.toHexString(Nonces.next()) + ".sst");
    }

    /** Deletes a local file or directory, if it exists. */
    static void discard(Path path) {
        try {
            if (Files.exists(path)) {
                MoreFiles.deleteRecursively(path, RecursiveDeleteOption.ALLOW_INSECURE);
            }
        } catch (IOException e) {
            LOG.warn("{} takes space until the next start: {}", path, e.toString());
        }
    }
}
