package io.streamwright.store.rocksdb;

import io.streamwright.loop.Pause;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes an application's stores wait for space on a full disk. RocksDB keeps its memtables, rejects writes, and resumes
 * by itself once there is room. Throwing instead could surface in a processor, and be blamed on its record.
 *
 * <p>Thread-safe. Like the locks on state directories, the registrations belong to the process.
 */
public final class DiskSpaceWait implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskSpaceWait.class);
    private static final long RETRY_MS = 200;
    private static final int RETRIES_PER_WARNING = 150;
    private static final Set<DiskSpaceWait> ENABLED = ConcurrentHashMap.newKeySet();

    private final Path stateDirectory;
    private final BooleanSupplier isRunning;

    private DiskSpaceWait(Path stateDirectory, BooleanSupplier isRunning) {
        this.stateDirectory = stateDirectory;
        this.isRunning = isRunning;
    }

    /** Lets the stores under a directory wait for as long as their application runs, so that closing it ends the wait. */
    public static DiskSpaceWait enable(Path stateDirectory, BooleanSupplier isRunning) {
        DiskSpaceWait wait = new DiskSpaceWait(stateDirectory, isRunning);
        ENABLED.add(wait);
        return wait;
    }

    /** Retries a write that fails on a full disk, as long as the application that called {@link #enable} is running. */
    static void retry(Path taskDirectory, Write write) throws RocksDBException {
        for (long retries = 0; ; retries++) {
            try {
                write.run();
                if (retries > 0) {
                    LOG.info("the disk of {} has space again", taskDirectory);
                }
                return;
            } catch (RocksDBException failure) {
                if (failure.getStatus() == null
                        || failure.getStatus().getSubCode() != Status.SubCode.NoSpace
                        || !mayWait(taskDirectory)) {
                    throw failure;
                }
                if (retries % RETRIES_PER_WARNING == 0) {
                    LOG.warn(
                            "the disk of {} is full; processing resumes when space is freed: {}",
                            taskDirectory,
                            failure.getMessage());
                }
                Pause.forMs(RETRY_MS);
            }
        }
    }

    private static boolean mayWait(Path taskDirectory) {
        return ENABLED.stream()
                .anyMatch(wait -> taskDirectory.startsWith(wait.stateDirectory) && wait.isRunning.getAsBoolean());
    }

    @Override
    public void close() {
        ENABLED.remove(this);
    }

    interface Write {
        void run() throws RocksDBException;
    }
}
