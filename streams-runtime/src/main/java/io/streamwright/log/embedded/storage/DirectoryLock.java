package io.streamwright.log.embedded.storage;

import io.streamwright.lock.ProcessLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.jspecify.annotations.Nullable;

/**
 * A file lock that keeps other processes from opening a log's directory. The operating system releases it when the
 * process dies, however it dies.
 *
 * <p>Used only by the storage object that acquired it.
 */
public final class DirectoryLock {
    private static final String FILE_NAME = "in-use.lock";

    private DirectoryLock() {}

    /**
     * Locks a directory, creating it if necessary.
     *
     * @throws InvalidConfigurationException if the path is not a writable directory or is already locked
     */
    static ProcessLock take(Path directory) {
        makeDirectory(directory);
        try {
            ProcessLock.Attempt attempt = ProcessLock.tryTake(directory, FILE_NAME);
            return attempt.lock().orElseThrow(() -> new DirectoryInUseException(directory, attempt.holder()));
        } catch (IOException cause) {
            throw unusable(
                    directory,
                    "cannot be written (" + cause.getClass().getSimpleName() + ": " + cause.getMessage()
                            + "); make it writable for this user or choose another",
                    cause);
        }
    }

    /**
     * Returns the file key, such as the inode, of the directory's lock file, which changes if the directory is
     * replaced. Empty if there is no lock file, or the file system has no file keys.
     */
    public static Optional<Object> fileKey(Path directory) {
        try {
            return Optional.ofNullable(Files.readAttributes(directory.resolve(FILE_NAME), BasicFileAttributes.class)
                    .fileKey());
        } catch (IOException unreachable) {
            return Optional.empty();
        }
    }

    private static void makeDirectory(Path directory) {
        if (Files.exists(directory) && !Files.isDirectory(directory)) {
            throw unusable(directory, "is a file; choose a directory", null);
        }
        try {
            Files.createDirectories(directory);
        } catch (IOException cause) {
            throw unusable(
                    directory,
                    "cannot be made (" + cause.getClass().getSimpleName() + ": " + cause.getMessage()
                            + "); make its parent a writable directory or choose another",
                    cause);
        }
    }

    private static InvalidConfigurationException unusable(Path directory, String why, @Nullable IOException cause) {
        return new InvalidConfigurationException("directory " + directory + " " + why, cause);
    }
}
