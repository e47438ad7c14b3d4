package io.streamwright.log.embedded.storage;

import io.streamwright.log.embedded.batch.RecordBatch;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WALRecoveryMode;

/**
 * Checks that the log's RocksDB database holds the writes recorded in its {@link LogMarker}, without changing any file.
 * It must precede each opening for writing, at which RocksDB deletes the data that a damaged manifest or write-ahead
 * file makes unreachable.
 *
 * <p>All {@link WriteCounters} must agree, and have reached the value in the marker. The check can miss commits that a
 * reboot lost under {@code embedded.flush=os}, and a cut write-ahead file of format 1.
 */
final class IntegrityCheck {
    /**
     * The log size up to which all record batches are read at startup to verify their checksums. The batches of a
     * larger log are verified only when they are read.
     */
    static final long MAX_BYTES_READ_AT_START = 256L << 20;

    private final Path directory;
    private final Path database;
    private final RocksTuning tuning;

    IntegrityCheck(Path directory, RocksTuning tuning) {
        this.directory = directory;
        this.database = directory.resolve(LogFiles.DATABASE);
        this.tuning = tuning;
    }

    /**
     * Verifies the log and returns the content of its {@code log.marker} file, or the content to store if the log is
     * new or predates that file (storage format 1).
     *
     * @throws InvalidConfigurationException if the directory holds anything but an intact log
     */
    LogMarker identify() throws IOException, RocksDBException {
        Optional<LogMarker> stored = MarkerFile.read(directory);
        if (stored.isEmpty() && Files.exists(directory.resolve(MarkerFile.NAME))) {
            throw damaged(MarkerFile.NAME + " is corrupt");
        }
        LogMarker marker = stored.isPresent() ? stored.get() : firstMarker();
        requireSupported(directory, marker);
        if (marker.state() != LogMarker.State.CREATING) {
            verify(marker, MAX_BYTES_READ_AT_START);
        }
        return marker;
    }

    private LogMarker firstMarker() throws IOException {
        if (Files.notExists(database, LinkOption.NOFOLLOW_LINKS)
                || (Files.isDirectory(database)
                        && LogFiles.list(database, LogFiles.ANY).isEmpty())) {
            return LogMarker.ofNewId(LogMarker.State.CREATING);
        }
        if (!hasDatabase(directory)) {
            throw new InvalidConfigurationException(
                    database
                            + " exists but is not the database of an embedded log. It was not changed: choose another directory, or move it away");
        }
        return LogMarker.ofNewId(LogMarker.State.UPGRADING);
    }

    static boolean hasDatabase(Path directory) throws IOException {
        Path database = directory.resolve(LogFiles.DATABASE);
        return Files.isDirectory(database)
                && !LogFiles.list(database, "CURRENT|IDENTITY|" + LogFiles.MANIFEST)
                        .isEmpty();
    }

    static void requireSupported(Path directory, LogMarker marker) {
        if (marker.format() != LogMarker.FORMAT) {
            throw new InvalidConfigurationException("the log in " + directory + " has format " + marker.format()
                    + ", but this release reads formats up to " + LogMarker.FORMAT + "; use the release that wrote it");
        }
        if (marker.state() == LogMarker.State.INCOMPLETE) {
            throw new InvalidConfigurationException(
                    directory
                            + " is the target of a backup or repair that has not finished; if it failed, delete this directory and repeat it");
        }
    }

    /**
     * Checks that the database has lost no writes, and returns the sequence number of its latest write.
     *
     * @param marker the content of the {@code log.marker} file, which has the expected log id and write count
     * @param maxBytesRead the log size up to which all batches are read, to verify their checksums
     * @throws InvalidConfigurationException if the database is damaged
     */
    long verify(LogMarker marker, long maxBytesRead) throws IOException, RocksDBException {
        if (Files.notExists(database.resolve("CURRENT"))) {
            throw damaged(database.resolve("CURRENT") + " is missing");
        }
        boolean isFormat1 = marker.state() == LogMarker.State.UPGRADING;
        // Without counters, a bad checksum cannot be shown to lie in the unacknowledged tail.
        WALRecoveryMode mode =
                isFormat1 ? WALRecoveryMode.TolerateCorruptedTailRecords : WALRecoveryMode.PointInTimeRecovery;
        try (RocksFamilies families =
                RocksFamilies.openReadOnly(database, tuning, options -> options.setWalRecoveryMode(mode))) {
            checkFileSizes(families);
            long writes = countWrites(families, marker);
            checkLogId(families.logId(), marker);
            if (isFormat1) {
                checkFormat1(families);
            }
            boolean readsBatches = families.batchTableBytes() + families.blobBytes() <= maxBytesRead;
            for (ColumnFamilyHandle family : families.withData()) {
                if (readsBatches || !family.equals(families.batches())) {
                    readAll(families, family);
                }
            }
            return writes;
        } catch (RocksDBException cause) {
            if (RocksFailures.isDamage(cause)) {
                throw damaged(String.valueOf(cause.getMessage()).strip());
            }
            throw cause;
        }
    }

    private void checkFileSizes(RocksFamilies families) throws RocksDBException {
        long blobBytes = 0;
        for (String name : families.database().getLiveFiles(false).files) {
            File file = new File(database.toFile(), name);
            if (name.endsWith(".blob")) {
                if (!file.exists()) {
                    throw damaged(file + " is missing");
                }
                blobBytes += file.length();
            }
        }
        if (blobBytes != families.blobBytes()) {
            throw damaged("its blob files have " + blobBytes + " bytes instead of " + families.blobBytes());
        }
        for (LiveFileMetaData table : families.database().getLiveFilesMetaData()) {
            File file = new File(database.toFile(), table.fileName());
            if (file.length() != table.size()) {
                throw damaged(file + " has " + file.length() + " bytes instead of " + table.size());
            }
        }
    }

    private long countWrites(RocksFamilies families, LogMarker marker) throws RocksDBException {
        LongSummaryStatistics counts = WriteCounters.read(families);
        long expected = Math.max(counts.getMax(), marker.requiredWrites());
        if (counts.getMin() < expected) {
            throw damaged("only " + counts.getMin() + " of its " + expected
                    + " writes are left, so acknowledged commits are missing."
                    + " Its manifest or a write-ahead file (*.log) was deleted, cut or changed");
        }
        return expected;
    }

    private void checkLogId(Optional<String> id, LogMarker marker) {
        if (marker.state() == LogMarker.State.UPGRADING) {
            if (id.isPresent() && !id.get().equals(marker.logId())) {
                throw damaged(MarkerFile.NAME + " is missing, so lost commits would go unnoticed");
            }
        } else if (!id.equals(Optional.of(marker.logId()))) {
            throw damaged(MarkerFile.NAME + " belongs to log " + marker.logId() + ", but the database has the id "
                    + id.orElse("(none)"));
        }
    }

    /**
     * Detects lost write-ahead files or an incomplete manifest in a database without write counters (storage format 1).
     * RocksDB numbers its files in creation order, and deletes a write-ahead file only after the manifest lists its
     * tables.
     */
    private void checkFormat1(RocksFamilies families) throws IOException {
        long oldestWriteAhead = LogFiles.list(database, LogFiles.WRITE_AHEAD_FILE).stream()
                .mapToLong(file -> number(LogFiles.name(file)))
                .min()
                .orElseThrow(() -> damaged("its write-ahead files (*.log) are missing"));
        long newestListed = families.database().getLiveFilesMetaData().stream()
                .mapToLong(table -> number(table.fileName()))
                .max()
                .orElse(0);
        for (Path table : LogFiles.list(database, LogFiles.TABLE_FILE)) {
            long number = number(LogFiles.name(table));
            if (number > newestListed && number < oldestWriteAhead) {
                throw damaged("its manifest is incomplete and does not list " + table);
            }
        }
    }

    private static long number(String fileName) {
        return Long.parseLong(fileName.replaceAll("\\D", ""));
    }

    private static void readAll(RocksFamilies families, ColumnFamilyHandle family) throws RocksDBException {
        try (ReadOptions options = new ReadOptions();
                RocksIterator entries = families.database().newIterator(family, options.setFillCache(false))) {
            entries.seekToFirst();
            while (entries.isValid()) {
                entries.next();
            }
            entries.status();
        }
    }

    private InvalidConfigurationException damaged(String finding) {
        return new InvalidConfigurationException("the log in " + directory + " is damaged: " + finding
                + ". Nothing was changed: " + RecordBatch.REMEDY_FOR_DAMAGE);
    }
}
