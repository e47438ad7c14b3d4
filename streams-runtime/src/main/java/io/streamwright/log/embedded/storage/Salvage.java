package io.streamwright.log.embedded.storage;

import io.streamwright.lock.ProcessLock;
import io.streamwright.log.embedded.batch.RecordBatch;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a repair the readable parts of a damaged database, and a new database to write them to.
 *
 * <p>The damaged files are only read, through links in a scratch directory. They are tried with each manifest that is
 * left, and with that of an empty database, which yields the content of the write-ahead files alone.
 *
 * <p>Confined to one thread.
 */
public final class Salvage {
    private static final Logger LOG = LoggerFactory.getLogger(Salvage.class);
    /**
     * Limits the stride of the search for an intact batch after corrupt data: each attempt advances by the offsets
     * already skipped divided by this number, which bounds the intact offsets missed.
     */
    private static final int SEARCH_PRECISION = 256;

    private final Path directory;
    private final RocksFamilies damaged;
    private final LogDatabase target;
    private final Consumer<String> losses;

    private Salvage(Path directory, RocksFamilies damaged, LogDatabase target, Consumer<String> losses) {
        this.directory = directory;
        this.damaged = damaged;
        this.target = target;
        this.losses = losses;
    }

    /**
     * Opens the damaged log in {@code directory} and a new one in {@code target}, and calls {@code repair} to copy the
     * data. The new log can be opened only after this has returned.
     *
     * @param losses receives a sentence for each data loss that storage detects
     * @throws InvalidConfigurationException if the directory is in use or has no log, or the target is not empty
     */
    public static <T> T run(Path directory, Path target, Consumer<String> losses, Function<Salvage, T> repair) {
        try (RocksTuning tuning = new RocksTuning()) {
            if (!IntegrityCheck.hasDatabase(directory)) {
                throw new InvalidConfigurationException("there is no log to repair in " + directory + ": "
                        + directory.resolve(LogFiles.DATABASE) + " holds no database");
            }
            ProcessLock lock = DirectoryLock.take(directory);
            try (lock) {
                return runLocked(directory, target, tuning, losses, repair);
            }
        } catch (IOException | RocksDBException cause) {
            throw new RocksFailures(directory.toString()).couldNotBe("repaired into " + target, cause);
        }
    }

    private static <T> T runLocked(
            Path directory, Path target, RocksTuning tuning, Consumer<String> losses, Function<Salvage, T> repair)
            throws IOException, RocksDBException {
        Optional<LogMarker> marker = MarkerFile.read(directory);
        marker.ifPresent(found -> IntegrityCheck.requireSupported(directory, found));
        LogFiles.createTarget(directory, target);
        Path scratch = target.resolve("salvage");
        T result;
        LogMarker written;
        try (RocksFamilies damaged = openBest(directory.resolve(LogFiles.DATABASE), scratch, tuning, losses);
                LogDatabase repaired = LogDatabase.open(
                        target, LogMarker.ofNewId(LogMarker.State.INCOMPLETE), tuning, FlushMode.SYNC)) {
            Salvage salvage = new Salvage(directory, damaged, repaired, losses);
            salvage.reportLostWrites(marker.filter(found -> found.state() == LogMarker.State.READY));
            result = repair.apply(salvage);
            repaired.prepareClose();
            written = repaired.marker();
        } finally {
            LogFiles.deleteScratch(scratch);
        }
        MarkerFile.store(target, LogMarker.of(written.logId(), LogMarker.State.READY, written.syncedWrites()));
        return result;
    }

    private static RocksFamilies openBest(Path database, Path scratch, RocksTuning tuning, Consumer<String> losses)
            throws IOException, RocksDBException {
        Files.createDirectories(scratch);
        RocksFamilies.create(scratch, tuning).close();
        Path manifest =
                scratch.resolve(Files.readString(scratch.resolve("CURRENT")).strip());
        byte[] best = Files.readAllBytes(manifest);
        for (Path empty : LogFiles.list(scratch, LogFiles.DATA_FILE)) {
            Files.delete(empty);
        }
        for (Path file : LogFiles.list(database, LogFiles.DATA_FILE)) {
            link(file, scratch.resolve(LogFiles.name(file)));
        }
        long mostTables = -1;
        for (Path candidate : LogFiles.list(database, "(" + ManifestCopy.PREFIX + ")?" + LogFiles.MANIFEST)) {
            Files.copy(candidate, manifest, StandardCopyOption.REPLACE_EXISTING);
            try (RocksFamilies families = openLeniently(scratch, tuning)) {
                long tables = families.database().getLiveFilesMetaData().stream()
                        .filter(table -> new File(scratch.toFile(), table.fileName()).exists())
                        .count();
                if (tables > mostTables) {
                    mostTables = tables;
                    best = Files.readAllBytes(candidate);
                }
            } catch (RocksDBException unusable) {
                LOG.warn("{} is unusable: {}", candidate, unusable.getMessage());
            }
        }
        if (mostTables <= 0 && !LogFiles.list(database, LogFiles.TABLE_FILE).isEmpty()) {
            losses.accept("no manifest lists the table files, so only the write-ahead files were read");
        }
        Files.write(manifest, best);
        return openLeniently(scratch, tuning);
    }

    private static void link(Path file, Path link) throws IOException {
        try {
            Files.createSymbolicLink(link, file.toAbsolutePath());
        } catch (FileSystemException | UnsupportedOperationException noLinks) {
            Files.copy(file, link);
        }
    }

    /**
     * Opens the damaged database read-only, first with RocksDB's paranoid checks and, if that fails, without. The
     * checks reject any bad table file, but only they stop the replay at the first bad write-ahead record.
     */
    private static RocksFamilies openLeniently(Path scratch, RocksTuning tuning) throws RocksDBException {
        try {
            return RocksFamilies.openReadOnly(scratch, tuning, options -> options);
        } catch (RocksDBException damage) {
            LOG.debug("opening {} without checks", scratch, damage);
            return RocksFamilies.openReadOnly(scratch, tuning, options -> options.setParanoidChecks(false));
        }
    }

    private void reportLostWrites(Optional<LogMarker> marker) {
        if (marker.isEmpty()) {
            losses.accept("without " + MarkerFile.NAME + ", it is unknown whether the latest commits are missing");
        }
        try {
            LongSummaryStatistics counts = WriteCounters.read(damaged);
            long acknowledged = marker.map(LogMarker::acknowledgedWrites).orElse(0L);
            if (counts.getMax() < acknowledged) {
                losses.accept("the last " + (acknowledged - counts.getMax()) + " of " + acknowledged
                        + " writes are lost, with all commits in them");
            }
            if (counts.getMin() < counts.getMax()) {
                losses.accept((counts.getMax() - counts.getMin())
                        + " earlier writes are lost in whole or in part, so offsets and topics may disagree");
            }
        } catch (RocksDBException unreadable) {
            losses.accept("the number of lost writes is unknown: " + unreadable.getMessage());
        }
    }

    /** Returns the entries of a table up to the first unreadable one. */
    public Map<String, byte[]> table(StateTable table) {
        Map<String, byte[]> entries = new TreeMap<>();
        try {
            damaged.forEach(table, entries::put);
        } catch (RocksDBException unreadable) {
            losses.accept("table " + table + " is unreadable after " + entries.size() + " entries: "
                    + unreadable.getMessage());
        }
        return entries;
    }

    /** Delivers the intact batches of a partition in order, and returns whether all were intact. */
    public boolean readBatches(PartitionKey partition, Consumer<RecordBatch> consumer) {
        AtomicLong nextOffset = new AtomicLong();
        boolean intact = true;
        // The length of a corrupt batch is unknown, so the next intact one is found by trying later offsets.
        long skipped = 0;
        while (nextOffset.get() + skipped >= 0) {
            long before = nextOffset.get();
            try (BatchIterator batches = new BatchIterator(damaged, partition, before + skipped, directory)) {
                batches.read(before + skipped, batch -> {
                    if (batch.baseOffset() >= nextOffset.get()) {
                        consumer.accept(batch);
                        nextOffset.set(batch.nextOffset());
                    }
                    return true;
                });
                break;
            } catch (RocksDBException | CorruptRecordException corrupt) {
                intact = false;
                skipped = nextOffset.get() > before ? 1 : skipped + 1 + skipped / SEARCH_PRECISION;
            }
        }
        return intact;
    }

    /** Writes to the new database. */
    public void write(StorageWrite write) {
        try {
            target.write(write, false);
        } catch (IOException | RocksDBException cause) {
            throw new RocksFailures(directory.toString()).couldNotBe("repaired", cause);
        }
    }
}
