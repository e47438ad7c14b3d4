package io.streamwright.log.kafka;

import io.streamwright.lock.ProcessLock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A static member id that survives restarts (KIP-345): a random id in a file in the member's directory, locked by one
 * process at a time.
 *
 * <p><b>Rule: an id belongs to the file in which it was created.</b> A second file records that file's path and inode, so a copy
 * of the directory gets a new id. That is always safe: to the group, the former id is an instance that has crashed. A clone of a
 * whole volume can look like its original, and shows only when one of the two is {@link #fenced}.
 *
 * <p>Thread-safe.
 */
final class MemberIdentity implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberIdentity.class);
    private static final String FILE = "group.instance.id";
    private static final String ORIGIN_FILE = "group.instance.origin";
    private static final String LOCK_FILE = "group.instance.lock";

    private final Path home;
    private final String instanceId;
    private final ProcessLock lock;

    private MemberIdentity(Path home, String instanceId, ProcessLock lock) {
        this.home = home;
        this.instanceId = instanceId;
        this.lock = lock;
    }

    /**
     * Locks and reads the {@code group.instance.id} stored in the directory {@code home}, generating one if there is
     * none.
     *
     * @return empty if another member holds the lock, in which case the caller joins as a dynamic member
     * @throws InvalidConfigurationException if the directory cannot be used
     */
    static Optional<MemberIdentity> in(Path home) {
        try {
            Files.createDirectories(home);
            ProcessLock.Attempt attempt = ProcessLock.tryTake(home, LOCK_FILE);
            if (attempt.lock().isEmpty()) {
                LOG.info("the member's identity in {} is in use by process {}", home, attempt.holder());
                return Optional.empty();
            }
            ProcessLock lock = attempt.lock().get();
            try {
                return Optional.of(new MemberIdentity(home, readOrCreate(home), lock));
            } catch (IOException | RuntimeException failure) {
                lock.close();
                throw failure;
            }
        } catch (IOException failure) {
            throw new InvalidConfigurationException(
                    "the identity of a group's member cannot be kept in " + home + ": " + failure.getMessage(),
                    failure);
        }
    }

    private static String readOrCreate(Path home) throws IOException {
        Path file = home.resolve(FILE);
        String kept = textOf(file);
        String origin = textOf(home.resolve(ORIGIN_FILE));
        if (kept.isEmpty()) {
            return create(home);
        }
        if (origin.isEmpty()) { // earlier releases recorded none
            recordOrigin(home);
        } else if (!origin.equals(locationOf(file))) {
            LOG.info("state directory {} was copied or moved, so this instance does not take its name {}", home, kept);
            return create(home);
        }
        return kept;
    }

    private static String textOf(Path file) throws IOException {
        return Files.exists(file) ? Files.readString(file).trim() : "";
    }

    /** Leaves out the device, whose number can change when a volume is mounted again. */
    private static String locationOf(Path file) throws IOException {
        boolean hasInodes = file.getFileSystem().supportedFileAttributeViews().contains("unix");
        return file.toRealPath().toUri() + (hasInodes ? " " + Files.getAttribute(file, "unix:ino") : "");
    }

    /** A full disk must not stop an instance that has its id. */
    private static void recordOrigin(Path home) {
        try {
            Files.writeString(home.resolve(ORIGIN_FILE), locationOf(home.resolve(FILE)));
        } catch (IOException failure) {
            LOG.warn("a copy of state directory {} may not be recognized as one: {}", home, failure.toString());
        }
    }

    private static String create(Path home) throws IOException {
        String made = Uuid.randomUuid().toString();
        Path written = home.resolve(FILE + ".new");
        Files.writeString(written, made);
        Files.move(written, home.resolve(FILE), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        recordOrigin(home);
        return made;
    }

    String instanceId() {
        return instanceId;
    }

    /** Leaves the id to the member that has taken it, so that restarts do not fence each other in turn. Returns the error to report. */
    FencedInstanceIdException fenced(FencedInstanceIdException cause) {
        Path file = home.resolve(FILE);
        String remedy = "Start this instance again";
        try {
            Files.deleteIfExists(file);
        } catch (IOException failure) {
            cause.addSuppressed(failure);
            remedy = "Delete the file " + file + ", and start this instance again";
        }
        return new FencedInstanceIdException(
                "another instance has joined under the name " + instanceId + ", which was kept in state directory "
                        + home
                        + ", so one of their directories is a copy of the other. " + remedy
                        + ": it takes a new name, and keeps its state",
                cause);
    }

    /**
     * Releases the file lock, so that the next member with this directory can use the stored {@code group.instance.id}.
     */
    @Override
    public void close() {
        try {
            lock.close();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
