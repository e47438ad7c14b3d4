package io.streamwright.store.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import io.streamwright.errors.ProcessorStateException;
import io.streamwright.loop.Nonces;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.store.disk.WaitingWrite;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Adds sorted entries to a database as one SST file, atomically with a batch that holds their changelog position. That
 * takes about half of the CPU time of the way through a memtable.
 *
 * <p>RocksDB cannot do both at once. So an intent is flushed first, which the batch deletes. A restart that finds the
 * intent finishes the work: the file exists until it is ingested, and ingesting it again changes nothing, since any later
 * write becomes durable together with the batch. Several stores advance atomically if their intents are flushed together.
 *
 * <pre>
 * key:    0, "ingesting ", store name (among the positions)
 * value:  number of the file (8), serialized write batch
 * </pre>
 *
 * <p>Used by the thread that writes the database.
 */
final class Ingestion {
    /** The files lie in the database's directory, which each flush syncs. */
    private static final String SUFFIX = ".ingesting";

    private final ColumnFamilies families;
    private final String store;
    private final WriteOptions writing;
    private final byte[] intentKey;

    Ingestion(ColumnFamilies families, String store, WriteOptions writing) {
        this.families = families;
        this.store = store;
        this.writing = writing;
        this.intentKey = ("\0ingesting " + store).getBytes(UTF_8);
    }

    /** Makes the changes and the batch durable. Nothing else may be written before {@link #finish}. */
    void prepare(StoreUpdate.Changes changes, WriteBatch batch) throws RocksDBException {
        try (var intents = new WriteBatch()) {
            propose(changes, batch, intents);
            commit(families, writing, intents);
        }
    }

    /** Writes the file, and adds the intent to those of other stores. Nothing changes until they are {@linkplain #commit committed}. */
    void propose(StoreUpdate.Changes changes, WriteBatch batch, WriteBatch intents) throws RocksDBException {
        long number = Nonces.next();
        if (changes instanceof Written(Path written)) {
            move(written, file(number));
        } else {
            var _ = write(changes, file(number));
        }
        batch.delete(families.positions(), intentKey);
        intents.put(families.positions(), intentKey, Bytes.concat(Longs.toByteArray(number), batch.data()));
    }

    /** Writes a file for a later {@link #propose}. Another thread may be writing the database. */
    Written write(StoreUpdate.Changes changes, Path file) throws RocksDBException {
        DiskSpaceWait.retry(families, () -> SstFiles.write(file, families.optionsOf(store), changes));
        return new Written(file);
    }

    private void move(Path written, Path target) {
        try {
            if (!Files.notExists(written)) {
                new WaitingWrite(families.directory()).run(() -> Files.move(written, target));
            }
        } catch (IOException e) {
            throw new ProcessorStateException("cannot move " + written + " to " + target, e);
        }
    }

    /** Makes intents durable all at once, together with any other content of their batch, which thus precedes the files. */
    static void commit(ColumnFamilies families, WriteOptions writing, WriteBatch intents) throws RocksDBException {
        DiskSpaceWait.retry(families, () -> {
            families.database().write(writing, intents);
            families.flush(true);
        });
    }

    /** Applies the prepared changes and batch, if there are any. */
    void finish() throws RocksDBException {
        RocksDB database = families.database();
        byte[] intent = database.get(families.positions(), intentKey);
        if (intent == null) {
            return;
        }
        Path file = file(Longs.fromByteArray(intent));
        try (var batch = new WriteBatch(Arrays.copyOfRange(intent, Long.BYTES, intent.length))) {
            if (!Files.notExists(file)) {
                SstFiles.ingest(database, families.store(store), List.of(file));
            }
            database.write(writing, batch);
        }
    }

    /** Finishes what an earlier process has prepared, and deletes the files that it has left without an intent. */
    void recover() throws RocksDBException {
        finish();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(families.directory(), "*" + suffix())) {
            for (Path file : files) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new ProcessorStateException(
                    "cannot delete the files *" + suffix() + " in " + families.directory(), e);
        }
    }

    private Path file(long number) {
        return families.directory().resolve("x" + Long.toHexString(number) + suffix());
    }

    private String suffix() {
        return "." + families.store(store).getID() + SUFFIX;
    }

    /** Changes that are in a finished file, which does not exist if there are none. */
    record Written(Path file) implements StoreUpdate.Changes {
        @Override
        public void forEach(StoreUpdate.Receiver receiver) {
            throw new UnsupportedOperationException(file + " can only be ingested");
        }

        @Override
        public boolean isLarge() {
            return true;
        }
    }
}
