package io.streamwright.runtime.disk;

import io.streamwright.errors.StreamsException;
import io.streamwright.lock.ProcessLock;
import io.streamwright.processor.TaskId;
import io.streamwright.store.TaskStores;
import io.streamwright.store.snapshot.Snapshots;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The local state of an application: a directory for each task, one for global stores, and a few files.
 *
 * <p>Other entries belong to the user and are never deleted. Symbolic links are not followed when deleting.
 *
 * <p>Thread-safe: immutable. A task's lock file keeps its directory from being deleted.
 *
 * @param path the application's directory under {@code state.dir}, which need not exist yet
 */
public record StateDirectory(Path path) {
    private static final Logger LOG = LoggerFactory.getLogger(StateDirectory.class);

    /** The suffix appended to a directory's name before it is deleted. */
    private static final String DELETED_SUFFIX = ".deleted";

    private static final String GLOBAL = "global";
    private static final String IDENTITY_LOCK = "group.instance.lock";
    private static final List<String> IDENTITY_FILES =
            List.of("group.instance.id", "group.instance.id.new", "group.instance.origin", IDENTITY_LOCK);
    private static final List<String> OFFSET_FILES = List.of("committed-offsets", "committed-offsets.tmp");
    private static final Pattern TASK_ID = Pattern.compile("(0|[1-9]\\d{0,8})_(0|[1-9]\\d{0,8})");

    /**
     * The highest sub-topology number for which the name alone identifies a task directory. A directory with a higher
     * number, such as 2025_11, may be the user's, and counts as a task's only if it contains a task's lock file.
     */
    private static final int MAX_PLAUSIBLE_SUBTOPOLOGY = 999;

    /**
     * Creates the directory if necessary and finishes interrupted deletions. On POSIX file systems, sets its
     * permissions to {@code rwxr-x---} unless another user owns it.
     *
     * @param groupMayWrite whether to add group write permission
     * @throws StreamsException if the directory cannot be created
     */
    public void prepare(boolean groupMayWrite) {
        try {
            synchronized (StateDirectory.class) { // see deleteTemporary
                Files.createDirectories(path);
            }
        } catch (IOException e) {
            throw new StreamsException(
                    "cannot use state directory " + path + " (" + e
                            + "): it must be a directory that this user can create and write to, see state.dir",
                    e);
        }
        setPermissions(groupMayWrite ? "rwxrwx---" : "rwxr-x---");
        finishDeletions();
    }

    private void setPermissions(String wanted) {
        PosixFileAttributeView permissions = Files.getFileAttributeView(path, PosixFileAttributeView.class);
        if (permissions == null) {
            return;
        }
        try {
            if (!PosixFilePermissions.toString(permissions.readAttributes().permissions())
                    .equals(wanted)) {
                permissions.setPermissions(PosixFilePermissions.fromString(wanted));
            }
        } catch (IOException e) {
            LOG.warn("cannot change the permissions of {}: {}", path, e.toString());
        }
    }

    /**
     * Deletes the application's state. The directory itself stays, with a warning, if it has {@link #foreignEntries}.
     *
     * @throws StreamsException if a task is open, here or in another process, or if the file system refuses
     */
    public void delete() {
        if (!Files.isDirectory(path)) {
            return;
        }
        try {
            requireUnused();
            for (Path directory : entries(StateDirectory::isState)) {
                if (!deleteUnlessLocked(directory)) {
                    throw new StreamsException("local state in " + directory
                            + " was opened while it was being deleted; stop that process first");
                }
            }
            for (Path remains : entries(StateDirectory::isHalfDeleted)) {
                deleteAll(remains);
            }
            for (String file : OFFSET_FILES) {
                Files.deleteIfExists(path.resolve(file));
            }
            deleteIdentityUnlessLocked();
        } catch (IOException | UncheckedIOException e) {
            throw new StreamsException("cannot delete the local state in " + path + ": " + e, e);
        }
        deleteIfEmpty();
    }

    /**
     * Deletes the temporary local state of an application that ran on an in-memory log. Parent directories that become
     * empty are deleted too, up to but excluding the per-user directory in {@code java.io.tmpdir}. A class-level lock
     * keeps them from being deleted while another application creates its directory.
     */
    public void deleteTemporary() {
        delete();
        Path temporary = Path.of(System.getProperty("java.io.tmpdir", "."));
        synchronized (StateDirectory.class) {
            Path parent = path.getParent();
            while (parent != null
                    && parent.startsWith(temporary)
                    && parent.getNameCount() > temporary.getNameCount() + 1
                    && parent.toFile().delete()) {
                parent = parent.getParent();
            }
        }
    }

    private void deleteIdentityUnlessLocked() throws IOException {
        Optional<ProcessLock> lock = ProcessLock.tryTake(path, IDENTITY_LOCK).lock();
        if (lock.isPresent()) {
            try {
                for (String file : IDENTITY_FILES) {
                    Files.deleteIfExists(path.resolve(file));
                }
            } finally {
                lock.get().close();
            }
        }
    }

    private void deleteIfEmpty() {
        List<Path> foreign = foreignEntries();
        if (!foreign.isEmpty()) {
            LOG.warn("state directory {} is kept, because these entries are not the application's: {}", path, foreign);
        } else if (!Files.isSymbolicLink(path)) {
            try {
                Files.delete(path);
            } catch (IOException e) { // a mount point, for example
                LOG.warn("the state in {} is deleted, but the directory itself stays: {}", path, e.toString());
            }
        }
    }

    /** Returns the files and directories that {@link #delete} keeps, because the application did not create them. */
    public List<Path> foreignEntries() {
        return entries(entry -> !isState(entry)
                && !isHalfDeleted(entry)
                && !IDENTITY_FILES.contains(name(entry))
                && !OFFSET_FILES.contains(name(entry)));
    }

    private List<Path> entries(Predicate<Path> wanted) {
        if (!Files.isDirectory(path)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(path)) {
            return entries.filter(wanted).sorted().toList();
        } catch (IOException | UncheckedIOException e) {
            throw new StreamsException("cannot list the local state in " + path, e);
        }
    }

    private static boolean isState(Path entry) {
        return isStateNamed(entry, name(entry));
    }

    private static boolean isHalfDeleted(Path entry) {
        String name = name(entry);
        return name.endsWith(DELETED_SUFFIX)
                && isStateNamed(entry, name.substring(0, name.length() - DELETED_SUFFIX.length()));
    }

    private static boolean isStateNamed(Path entry, String name) {
        boolean isTask = TASK_ID.matcher(name).matches()
                && (TaskId.parse(name).subtopology() <= MAX_PLAUSIBLE_SUBTOPOLOGY
                        || Files.exists(entry.resolve(TaskStores.LOCK_FILE)));
        return (isTask || name.equals(GLOBAL) || name.equals(Snapshots.SCRATCH_DIRECTORY)) && Files.isDirectory(entry);
    }

    private static String name(Path entry) {
        return String.valueOf(entry.getFileName());
    }

    /** Throws a {@link StreamsException} if a task is open, here or in another process. */
    public void requireUnused() {
        try {
            for (Path directory : entries(StateDirectory::isState)) {
                requireFree(directory);
            }
        } catch (IOException e) {
            throw new StreamsException("cannot delete the local state in " + path + ": " + e, e);
        }
    }

    private static void requireFree(Path task) throws IOException {
        ProcessLock.Attempt attempt = ProcessLock.tryTake(task, TaskStores.LOCK_FILE);
        ProcessLock lock = attempt.lock()
                .orElseThrow(() -> new StreamsException("local state in " + task + " is in use by process "
                        + attempt.holder() + "; stop that process first"));
        lock.close();
    }

    /**
     * Deletes task state not modified within {@code age}, since its changelogs may have dropped tombstones (KIP-1259).
     *
     * @param nowMs milliseconds since the epoch
     */
    public void deleteOlderThan(Duration age, long nowMs) {
        for (TaskId task : tasks()) {
            try {
                long idleMs = nowMs - lastWriteMs(path.resolve(task.toString()));
                if (idleMs > age.toMillis() && delete(task)) {
                    LOG.info("state of task {} in {} was deleted after being unused for {} ms", task, path, idleMs);
                }
            } catch (IOException | UncheckedIOException e) {
                throw new StreamsException("cannot read the age of the state of task " + task + " in " + path, e);
            }
        }
    }

    private static long lastWriteMs(Path directory) throws IOException {
        long lastMs = 0;
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                lastMs = Math.max(
                        lastMs,
                        Files.getLastModifiedTime(file, LinkOption.NOFOLLOW_LINKS)
                                .toMillis());
            }
        }
        return lastMs;
    }

    /** Returns the tasks that have a directory here. */
    Set<TaskId> tasks() {
        return entries(StateDirectory::isState).stream()
                .map(StateDirectory::name)
                .filter(TASK_ID.asMatchPredicate())
                .map(TaskId::parse)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Deletes a task's state, or returns false if it is locked.
     *
     * @throws StreamsException on an I/O error
     */
    boolean delete(TaskId task) {
        try {
            return deleteUnlessLocked(path.resolve(task.toString()));
        } catch (IOException | UncheckedIOException e) {
            throw new StreamsException("cannot delete the state of task " + task + " in " + path, e);
        }
    }

    private static boolean deleteUnlessLocked(Path directory) throws IOException {
        ProcessLock.Attempt attempt = ProcessLock.tryTake(directory, TaskStores.LOCK_FILE);
        if (attempt.lock().isEmpty()) {
            return false;
        }
        deleteAll(markDeletedAndRelease(directory, attempt.lock().get()));
        return true;
    }

    private static Path markDeletedAndRelease(Path directory, ProcessLock lock) throws IOException {
        try (lock) {
            return markDeleted(directory); // includes the lock file, so the next owner starts afresh
        } catch (AccessDeniedException lockFileWasOpen) {
            // Windows renames no directory that has an open file. The same rule protects an owner that has just taken
            // the released lock, and a lack of permission fails again.
            return markDeleted(directory);
        }
    }

    /**
     * Renames a directory before it is deleted, so that a crash leaves no damaged database under a task's name.
     */
    static Path markDeleted(Path directory) throws IOException {
        Path renamed = directory.resolveSibling(directory.getFileName() + DELETED_SUFFIX);
        if (Files.exists(renamed)) {
            deleteAll(renamed);
        }
        return Files.move(directory, renamed, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Finishes deletions that a crash interrupted. */
    private void finishDeletions() {
        try {
            for (Path remains : entries(StateDirectory::isHalfDeleted)) {
                deleteAll(remains);
            }
        } catch (IOException | UncheckedIOException | StreamsException e) {
            LOG.warn("deleted state in {} still takes space: {}", path, e.toString());
        }
    }

    private static void deleteAll(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
