package io.streamwright.savepoint;

import static java.util.Objects.requireNonNull;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The directory in which a savepoint is written. It gets the target's name when it is complete and durable, so a savepoint is
 * never partial. What a killed process has left is deleted by the next draft for that target.
 *
 * <p>A target that exists may be a mount point or a link, or have a read-only parent, so it is never replaced. The draft is
 * then inside it, and its files move up, the manifest last.
 *
 * <p>Confined to one thread.
 */
final class DraftDirectory implements AutoCloseable {
    private final Path target;
    private final boolean isInsideTarget;
    private final Path path;
    private int files;

    DraftDirectory(Path directory) {
        this.target = directory.toAbsolutePath().normalize();
        try {
            this.isInsideTarget = Files.isDirectory(target);
            String prefix = "." + target.getFileName() + ".partial";
            Predicate<Path> isDraft =
                    entry -> String.valueOf(entry.getFileName()).matches(Pattern.quote(prefix) + "\\d+");
            if (Files.isSymbolicLink(target) && !Files.exists(target)) {
                throw new SavepointException(directory + " is a link to " + Files.readSymbolicLink(target)
                        + ", which does not exist. Create that directory");
            }
            if (Files.exists(target)
                    && !(isInsideTarget
                            && MoreFiles.listFiles(target).stream()
                                    .allMatch(isDraft.or(entry -> entry.endsWith("lost+found"))))) {
                throw new SavepointException(
                        directory + " already exists, and a savepoint is never overwritten. Choose a new directory");
            }
            Path parent = isInsideTarget ? target : requireNonNull(target.getParent());
            if (!Files.isDirectory(parent)) {
                Files.createDirectories(parent);
            }
            for (Path left : MoreFiles.listFiles(parent)) {
                // A draft that is still in use then fails: only one can become the target.
                if (isDraft.test(left)) {
                    MoreFiles.deleteRecursively(left, RecursiveDeleteOption.ALLOW_INSECURE);
                }
            }
            this.path = Files.createTempDirectory(parent, prefix);
        } catch (IOException e) {
            throw RecordFile.unwritable(directory, e);
        }
    }

    Path path() {
        return path;
    }

    RecordFile.Writer newFile() {
        return new RecordFile.Writer(path, files++);
    }

    /** Adds the files of another savepoint under their numbers. */
    void copyAll(Path directory, List<RecordFile> originals) {
        try {
            for (RecordFile file : originals) {
                Files.copy(file.in(directory), file.in(path));
                files = Math.max(files, file.number() + 1);
            }
        } catch (IOException e) {
            throw RecordFile.unwritable(path, e);
        }
    }

    void delete(RecordFile file) {
        try {
            Files.delete(file.in(path));
        } catch (IOException e) {
            throw RecordFile.unwritable(path, e);
        }
    }

    /** Makes the files of a manifest a savepoint, and returns its directory. */
    Path commit(Manifest manifest) {
        try {
            for (RecordFile file : manifest.files()) {
                if (file.sizeBytes() > 0) {
                    sync(file.in(path), StandardOpenOption.WRITE);
                }
            }
            sync(Files.write(path.resolve(Manifest.FILE), manifest.toBytes()), StandardOpenOption.WRITE);
            syncEntries(path);
            if (isInsideTarget) {
                for (Path file : MoreFiles.listFiles(path)) {
                    if (!file.endsWith(Manifest.FILE)) {
                        moveUp(file);
                    }
                }
                syncEntries(target);
                moveUp(path.resolve(Manifest.FILE));
                Files.delete(path);
            } else {
                Files.move(path, target, StandardCopyOption.ATOMIC_MOVE);
            }
            syncEntries(requireNonNull(path.getParent()));
            return target;
        } catch (IOException e) {
            throw RecordFile.unwritable(target, e);
        }
    }

    /** Only its owner can read a draft. That stays so for the file, if the file system has such permissions. */
    private void moveUp(Path file) throws IOException {
        var _ = file.toFile().setReadable(false, false) && file.toFile().setReadable(true, true);
        Files.move(file, target.resolve(path.relativize(file)));
    }

    /** Windows cannot open a directory. */
    private static void syncEntries(Path directory) throws IOException {
        if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            sync(directory, StandardOpenOption.READ);
        }
    }

    private static void sync(Path file, StandardOpenOption mode) throws IOException {
        try (FileChannel channel = FileChannel.open(file, mode)) {
            channel.force(true);
        }
    }

    @Override
    public void close() {
        try {
            if (Files.exists(path)) {
                MoreFiles.deleteRecursively(path, RecursiveDeleteOption.ALLOW_INSECURE);
            }
        } catch (IOException e) {
            throw RecordFile.unwritable(path, e);
        }
    }
}
