package io.streamwright.lock;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.errors.InterruptException;

/**
 * An exclusive file lock, across processes and within this one. The operating system releases it when the process exits
 * or crashes.
 *
 * <p>File locks belong to the process, and closing any channel to the file releases them. A second attempt from the
 * same process is therefore rejected before it opens the file.
 *
 * <p>Thread-safe.
 */
public final class ProcessLock implements AutoCloseable {
    private static final Set<Path> HELD_HERE = ConcurrentHashMap.newKeySet();
    private static final int MAX_PID_DIGITS = 20;

    /** Far beyond the holder's id, because Windows lets no other process read locked bytes. */
    private static final long LOCKED_BYTE = 1L << 30;

    private final Path file;
    private final FileChannel channel;

    private ProcessLock(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /**
     * Tries to acquire the lock without waiting.
     *
     * @param directory an existing directory
     * @param fileName the lock file, created if missing
     * @throws IOException if the file cannot be created, read or written; no lock is held
     */
    public static Attempt tryTake(Path directory, String fileName) throws IOException {
        Path file = directory.toRealPath().resolve(fileName);
        if (!HELD_HERE.add(file)) {
            return new Attempt(Optional.empty(), ownPid() + " (this one)");
        }
        boolean taken = false;
        try {
            Attempt attempt = lock(file);
            taken = attempt.lock().isPresent();
            return attempt;
        } finally {
            if (!taken) {
                HELD_HERE.remove(file);
            }
        }
    }

    private static Attempt lock(Path file) throws IOException {
        FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try {
            if (channel.tryLock(LOCKED_BYTE, 1, false) == null) {
                String holder = readPid(channel);
                channel.close();
                return new Attempt(Optional.empty(), holder);
            }
            channel.truncate(0);
            channel.write(ByteBuffer.wrap(ownPid().getBytes(StandardCharsets.US_ASCII)), 0);
            return new Attempt(Optional.of(new ProcessLock(file, channel)), ownPid());
        } catch (ClosedByInterruptException e) {
            throw new InterruptException("the thread was interrupted while it locked " + file, (InterruptedException)
                    new InterruptedException().initCause(e));
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private static String readPid(FileChannel channel) throws IOException {
        ByteBuffer digits = ByteBuffer.allocate(MAX_PID_DIGITS);
        channel.read(digits, 0);
        String pid = new String(digits.array(), 0, digits.position(), StandardCharsets.US_ASCII).trim();
        return pid.isEmpty() ? "unknown" : pid;
    }

    private static String ownPid() {
        return Long.toString(ProcessHandle.current().pid());
    }

    /** Releases the lock without deleting the file. */
    @Override
    public void close() throws IOException {
        try {
            channel.close();
        } finally {
            HELD_HERE.remove(file);
        }
    }

    /**
     * The result of a lock attempt.
     *
     * @param lock the lock, which the caller must close; empty if it was already held
     * @param holder the id of the process that holds the lock
     */
    public record Attempt(Optional<ProcessLock> lock, String holder) {}
}
