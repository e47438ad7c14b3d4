package io.streamwright.store.disk;

import com.google.common.base.Throwables;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Pause;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A write to a state directory, with its retries on a full disk.
 *
 * <p><b>Rule: a write that lacks space waits for it while its application is running.</b> An exception would stop the application, or
 * surface in a processor and be blamed on its record.
 *
 * <p>Thread-safe. The whole process shares the permits and the running writes.
 */
public final class WaitingWrite {
    private static final Logger LOG = LoggerFactory.getLogger(WaitingWrite.class);
    private static final long RETRY_MS = 200;
    private static final long WARNING_INTERVAL_MS = 30_000;

    /** A disk with less free space counts as full. */
    private static final long MIN_FREE_BYTES = 1 << 20;

    private static final Set<Permit> PERMITS = ConcurrentHashMap.newKeySet();
    private static final Set<WaitingWrite> RUNNING = ConcurrentHashMap.newKeySet();

    private final Path directory;
    private long warnAtMs = Long.MIN_VALUE;

    // Volatile: the status is read without a lock.
    private volatile boolean waits;

    /**
     * Creates a write.
     *
     * @param directory that of the task which waits, or one below it; it need not exist
     */
    public WaitingWrite(Path directory) {
        this.directory = directory;
    }

    /**
     * Lets the writes under a state directory wait, until the result is closed.
     *
     * @param isRunning tells whether the application is running, so that closing the application ends the wait
     */
    public static Permit permit(Path stateDirectory, BooleanSupplier isRunning) {
        var permit = new Permit(stateDirectory, isRunning);
        PERMITS.add(permit);
        return permit;
    }

    /** Returns whether a write in or below this directory is waiting for space. */
    public static boolean isAnyWaiting(Path directory) {
        return RUNNING.stream().anyMatch(write -> write.waits && write.directory.startsWith(directory));
    }

    /** Repeats an attempt that writes files until it no longer lacks space. */
    public <E extends Exception> void run(Attempt<E> attempt) throws E {
        run(attempt, this::isDiskFull);
    }

    /** Java has no type for this error, and the system may translate its message. */
    private boolean isDiskFull(Exception failure) {
        for (Throwable cause : Throwables.getCausalChain(failure)) {
            if (String.valueOf(cause.getMessage()).contains("No space left on device")
                    || (cause instanceof IOException && hasNoFreeSpace(directory))) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasNoFreeSpace(Path path) {
        if (path.toFile().exists()) {
            return path.toFile().getUsableSpace() < MIN_FREE_BYTES;
        }
        Path parent = path.getParent();
        return parent != null && hasNoFreeSpace(parent);
    }

    /** Repeats an attempt as long as its failure shows a lack of space. */
    public <E extends Exception> void run(Attempt<E> attempt, Predicate<Exception> isLackOfSpace) throws E {
        RUNNING.add(this);
        try {
            while (!succeeds(attempt, isLackOfSpace)) {
                Pause.forMs(RETRY_MS);
            }
        } finally {
            RUNNING.remove(this);
        }
    }

    private <E extends Exception> boolean succeeds(Attempt<E> attempt, Predicate<Exception> isLackOfSpace) throws E {
        try {
            attempt.run();
        } catch (Exception failure) {
            if (!isLackOfSpace.test(failure) || !mayWait()) {
                throw failure;
            }
            lacksSpace(String.valueOf(failure.getMessage()));
            return false;
        }
        if (waits && mayWait()) {
            LOG.info("the disk of {} takes writes again", directory);
        }
        return true;
    }

    private boolean mayWait() {
        return PERMITS.stream()
                .anyMatch(permit -> directory.startsWith(permit.stateDirectory) && permit.isRunning.getAsBoolean());
    }

    /** Reports that the write waits. Another thread calls this for an attempt that blocks instead of failing. */
    public synchronized void lacksSpace(String detail) {
        long nowMs = Clock.system().monotonicMs();
        if (nowMs >= warnAtMs) {
            warnAtMs = nowMs + WARNING_INTERVAL_MS;
            LOG.warn("the disk of {} is full; processing resumes when space is freed: {}", directory, detail);
        }
        waits = true;
    }

    public boolean hasWaited() {
        return waits;
    }

    /** A step that can be repeated after a failure. */
    public interface Attempt<E extends Exception> {
        void run() throws E;
    }

    /** One application's permission to wait. */
    public static final class Permit implements AutoCloseable {
        private final Path stateDirectory;
        private final BooleanSupplier isRunning;

        private Permit(Path stateDirectory, BooleanSupplier isRunning) {
            this.stateDirectory = stateDirectory;
            this.isRunning = isRunning;
        }

        @Override
        public void close() {
            PERMITS.remove(this);
        }
    }
}
