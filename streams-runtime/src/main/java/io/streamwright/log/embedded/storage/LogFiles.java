package io.streamwright.log.embedded.storage;

import io.streamwright.lock.PrivateDirectories;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/** File system operations on the directories of logs. */
final class LogFiles {
    /** The subdirectory that RocksDB owns. */
    static final String DATABASE = "log";

    static final String WRITE_AHEAD_FILE = "\\d{6,18}\\.log";
    static final String TABLE_FILE = "\\d{6,18}\\.sst";
    static final String DATA_FILE = "\\d{6,18}\\.(log|sst|blob)";
    static final String MANIFEST = "MANIFEST-\\d+";
    static final String ANY = "(?s).*";

    private LogFiles() {}

    /** Returns the entries whose names match, sorted; none if the directory is missing. */
    static List<Path> list(Path directory, String namePattern) throws IOException {
        if (Files.notExists(directory)) {
            return List.of();
        }
        Predicate<String> matches = Pattern.compile(namePattern).asMatchPredicate();
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> matches.test(name(entry))).sorted().toList();
        }
    }

    static String name(Path file) {
        return String.valueOf(file.getFileName());
    }

    /** Syncs a file, or the entries of a directory where the platform allows that. */
    static void sync(Path path) throws IOException {
        boolean isDirectory = Files.isDirectory(path);
        if (!isDirectory || isPosix(path)) {
            try (FileChannel channel =
                    FileChannel.open(path, isDirectory ? StandardOpenOption.READ : StandardOpenOption.WRITE)) {
                channel.force(true);
            }
        }
    }

    private static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /**
     * Creates {@code target} for a backup or repair of the log in {@code source}, and marks it as incomplete so that it
     * cannot be opened yet.
     */
    static void createTarget(Path source, Path target) throws IOException {
        if (target.toFile().getCanonicalFile().toPath().startsWith(source.toRealPath())) {
            throw new InvalidConfigurationException(
                    "target " + target + " is inside the log's directory " + source + "; choose one outside it");
        }
        if (Files.exists(target)
                && (!Files.isDirectory(target) || !list(target, ANY).isEmpty())) {
            throw new InvalidConfigurationException(
                    "target " + target + " exists and is not an empty directory; choose a new one");
        }
        PrivateDirectories.create(target);
        MarkerFile.store(target, LogMarker.ofNewId(LogMarker.State.INCOMPLETE));
        PrivateDirectories.create(target.resolve(DATABASE));
    }

    /** Deletes a scratch directory that has no subdirectories, if it exists. */
    static void deleteScratch(Path directory) throws IOException {
        for (Path file : list(directory, ANY)) {
            Files.delete(file);
        }
        Files.deleteIfExists(directory);
    }
}
