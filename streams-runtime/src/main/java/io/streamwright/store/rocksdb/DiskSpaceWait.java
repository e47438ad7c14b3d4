package io.streamwright.store.rocksdb;

import io.streamwright.store.disk.WaitingWrite;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes each of an application's RocksDB writes a {@link WaitingWrite}. On a full disk, RocksDB keeps its memtables, rejects writes, and
 * resumes by itself once there is room.
 *
 * <p>If only compaction lacks space, RocksDB rejects nothing, but holds calls back once files have piled up. Such a call
 * cannot report its own wait, so {@link #checkBlockedWrites} does.
 *
 * <p>Thread-safe.
 */
public final class DiskSpaceWait implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskSpaceWait.class);
    private static final Set<RunningWrite> WRITES = ConcurrentHashMap.newKeySet();

    private final Path stateDirectory;
    private final BooleanSupplier isRunning;
    private final WaitingWrite.Permit permit;

    private DiskSpaceWait(Path stateDirectory, BooleanSupplier isRunning) {
        this.stateDirectory = stateDirectory;
        this.isRunning = isRunning;
        this.permit = WaitingWrite.permit(stateDirectory, isRunning);
    }

    /**
     * Makes writes under {@code stateDirectory} wait when the disk is full, until the returned object is
     * closed.
     *
     * @param isRunning tells whether the application is running, so that closing the application ends the wait
     */
    public static DiskSpaceWait enable(Path stateDirectory, BooleanSupplier isRunning) {
        return new DiskSpaceWait(stateDirectory, isRunning);
    }

    /** Retries a write that fails on a full disk, as long as the application that called {@link #enable} is running. */
    static void retry(ColumnFamilies families, Write write) throws RocksDBException {
        var running = new RunningWrite(families);
        WRITES.add(running);
        try {
            running.retries.run(write::run, DiskSpaceWait::isLackOfSpace);
        } finally {
            running.end();
        }
    }

    private static boolean isLackOfSpace(Exception failure) {
        return failure instanceof RocksDBException error
                && error.getStatus() != null
                && error.getStatus().getSubCode() == Status.SubCode.NoSpace;
    }

    /**
     * Reports the writes that RocksDB holds back for lack of space, and releases them if the application is closing. Call
     * it about once a second, until the stores are closed.
     */
    public void checkBlockedWrites() {
        boolean isClosing = !isRunning.getAsBoolean();
        WRITES.stream()
                .filter(write -> write.directory.startsWith(stateDirectory))
                .forEach(write -> write.check(isClosing));
    }

    /** Returns whether a write in or below this directory is waiting for space. */
    public static boolean isWaiting(Path taskDirectory) {
        return WaitingWrite.isAnyWaiting(taskDirectory);
    }

    @Override
    public void close() {
        permit.close();
    }

    interface Write {
        void run() throws RocksDBException;
    }

    /** A write with its retries. Its monitor keeps it from ending, and so its database from closing, during a check. */
    private static final class RunningWrite {
        private final ColumnFamilies families;
        private final Path directory;
        private final WaitingWrite retries;
        private OptionalLong errorsAtFirstCheck = OptionalLong.empty();

        RunningWrite(ColumnFamilies families) {
            this.families = families;
            this.directory = families.directory();
            this.retries = new WaitingWrite(directory);
        }

        /** Any other background error than a lack of space would have failed the write. The count includes old errors. */
        synchronized void check(boolean isClosing) {
            if (!WRITES.contains(this)) {
                return;
            }
            try {
                long errors = families.database().getLongProperty("rocksdb.background-errors");
                if (errorsAtFirstCheck.isEmpty()) {
                    errorsAtFirstCheck = OptionalLong.of(errors);
                } else if (errors > errorsAtFirstCheck.getAsLong() || (errors > 0 && !families.hasSpaceToCompact())) {
                    retries.lacksSpace("RocksDB has no room to flush or compact, with free.bytes="
                            + directory.toFile().getUsableSpace());
                }
            } catch (RocksDBException e) {
                LOG.warn("cannot tell whether a write to {} waits for disk space", directory, e);
            }
            if (retries.hasWaited() && isClosing) {
                families.releaseBlockedCalls();
            }
        }

        synchronized void end() {
            WRITES.remove(this);
        }
    }
}
