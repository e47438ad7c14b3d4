package io.streamwright.store.rocksdb;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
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
 * Makes an application's RocksDB writes wait for space on a full disk instead of failing. RocksDB keeps its memtables,
 * rejects writes, and resumes by itself once there is room. An exception could surface in a processor, and be blamed on
 * its record.
 *
 * <p>Thread-safe. The set of state directories for which waiting is enabled is shared by the whole process.
 */
public final class DiskSpaceWait implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskSpaceWait.class);
    private static final long RETRY_MS = 200;
    private static final int RETRIES_PER_WARNING = 150;
    private static final Set<DiskSpaceWait> ENABLED = ConcurrentHashMap.newKeySet();

    /** The task directories of the writes that are waiting. */
    private static final Multiset<Path> WAITING = ConcurrentHashMultiset.create();

    private final Path stateDirectory;
    private final BooleanSupplier isRunning;

    private DiskSpaceWait(Path stateDirectory, BooleanSupplier isRunning) {
        this.stateDirectory = stateDirectory;
        this.isRunning = isRunning;
    }

    /**
     * Makes writes to the stores under {@code stateDirectory} wait when the disk is full, until the returned object is
     * closed.
     *
     * @param isRunning tells whether the application is running, so that closing the application ends the wait
     */
    public static DiskSpaceWait enable(Path stateDirectory, BooleanSupplier isRunning) {
        DiskSpaceWait wait = new DiskSpaceWait(stateDirectory, isRunning);
        ENABLED.add(wait);
        return wait;
    }

    /** Retries a write that fails on a full disk, as long as the application that called {@link #enable} is running. */
    static void retry(Path taskDirectory, Write write) throws RocksDBException {
        boolean waits = false;
        try {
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
                    if (retries == 0) {
                        WAITING.add(taskDirectory);
                        waits = true;
                    }
                    Pause.forMs(RETRY_MS);
                }
            }
        } finally {
            if (waits) {
                WAITING.remove(taskDirectory);
            }
        }
    }

    /** Returns whether a write to a store in or below this directory is waiting for space. */
    public static boolean isWaiting(Path taskDirectory) {
        return WAITING.elementSet().stream().anyMatch(waiting -> waiting.startsWith(taskDirectory));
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
