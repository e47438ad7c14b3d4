package io.streamwright.store.rocksdb;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.UncheckedExecutionException;
import io.streamwright.store.committed.FlushLimits;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.store.committed.TableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;
import org.rocksdb.SstFileWriter;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** RocksDB's external SST files. Those of snapshots have the default compression, index and filter of a store. */
final class SstFiles implements TableFiles {
    private static final Logger LOG = LoggerFactory.getLogger(SstFiles.class);

    @Override
    public Writer create(Path file) throws IOException {
        var writer = new SstWriter(file, options());
        try {
            writer.sst.open(file.toString());
            return writer;
        } catch (RocksDBException e) {
            writer.close();
            throw writer.failed(e);
        }
    }

    @Override
    public void read(Path file, StoreUpdate.Receiver receiver) throws IOException {
        try (Options options = options();
                var reader = new SstFileReader(options);
                var reading = new ReadOptions()) {
            reader.open(file.toString());
            try (SstFileReaderIterator entries = reader.newIterator(reading.setFillCache(false))) {
                for (entries.seekToFirst(); entries.isValid(); entries.next()) {
                    receiver.accept(Bytes.wrap(entries.key()), entries.value());
                }
                entries.status();
            }
        } catch (RocksDBException e) {
            throw new IOException("cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    /** Writes and syncs a file of changes with ascending keys. No file remains if there are none, or if that fails. */
    static void write(Path file, ColumnFamilyOptions family, StoreUpdate.Changes changes) throws RocksDBException {
        boolean isWhole = false;
        try (var writer = new SstWriter(file, options(family))) {
            writer.sst.open(file.toString());
            changes.forEach(writer::change);
            if (writer.changes > 0) {
                writer.sst.finish();
                isWhole = true;
            }
        } catch (UncheckedExecutionException e) {
            Throwables.throwIfInstanceOf(requireNonNull(e.getCause()), RocksDBException.class);
            throw e;
        } finally {
            if (!isWhole) {
                var _ = file.toFile().delete(); // or else by the next start
            }
        }
    }

    /**
     * Moves files into a column family. RocksDB links them, and copies by itself only after some of the errors by which
     * file systems refuse a hard link.
     */
    static void ingest(RocksDB database, ColumnFamilyHandle family, List<Path> files) throws RocksDBException {
        List<String> names = files.stream().map(Path::toString).toList();
        try (var options = new IngestExternalFileOptions()) {
            try {
                database.ingestExternalFile(family, names, options.setMoveFiles(true));
            } catch (RocksDBException e) {
                if (e.getStatus() == null || e.getStatus().getCode() != Status.Code.IOError) {
                    throw e;
                }
                LOG.debug("files {} cannot be linked, and are copied", names, e);
                database.ingestExternalFile(family, names, options.setMoveFiles(false));
                for (Path file : files) {
                    var _ = file.toFile().delete(); // or else by the next start
                }
            }
        }
    }

    private static Options options() {
        try (ColumnFamilyOptions family = RocksDbSettings.columnFamily(FlushLimits.DEFAULT.writeBufferBytes())) {
            return options(family);
        }
    }

    private static Options options(ColumnFamilyOptions family) {
        try (var database = new DBOptions()) {
            return new Options(database, family);
        }
    }

    private static final class SstWriter implements Writer {
        private final Path file;
        private final Options options;
        private final EnvOptions environment = new EnvOptions();
        private final SstFileWriter sst;

        private long changes;

        SstWriter(Path file, Options options) {
            this.file = file;
            this.options = options;
            this.sst = new SstFileWriter(environment, options);
        }

        @Override
        public void add(Bytes key, byte[] value) throws IOException {
            try {
                sst.put(key.get(), value);
            } catch (RocksDBException e) {
                throw failed(e);
            }
        }

        void change(Bytes key, byte @Nullable [] value) {
            changes++;
            try {
                if (value == null) {
                    sst.delete(key.get());
                } else {
                    sst.put(key.get(), value);
                }
            } catch (RocksDBException e) {
                throw new UncheckedExecutionException(e);
            }
        }

        @Override
        public void finish() throws IOException {
            try {
                sst.finish();
            } catch (RocksDBException e) {
                throw failed(e);
            }
        }

        IOException failed(RocksDBException cause) {
            return new IOException("cannot write " + file + ": " + cause.getMessage(), cause);
        }

        @Override
        public void close() {
            sst.close();
            environment.close();
            options.close();
        }
    }
}
