package io.streamwright.lock;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps other users out of the directories that hold records. */
public final class PrivateDirectories {
    private static final Logger LOG = LoggerFactory.getLogger(PrivateDirectories.class);

    private PrivateDirectories() {}

    /** Creates a directory if it is missing, and closes it to everyone but its owner and group. */
    public static void create(Path directory) throws IOException {
        Files.createDirectories(directory);
        PosixFileAttributeView view = Files.getFileAttributeView(directory, PosixFileAttributeView.class);
        if (view == null) {
            return;
        }
        Set<PosixFilePermission> permissions = view.readAttributes().permissions();
        try {
            if (permissions.retainAll(PosixFilePermissions.fromString("rwxrwx---"))) {
                view.setPermissions(permissions);
            }
        } catch (FileSystemException notTheOwner) {
            LOG.warn("{} stays accessible to all users; run chmod o-rwx on it: {}", directory, notTheOwner.toString());
        }
    }
}
