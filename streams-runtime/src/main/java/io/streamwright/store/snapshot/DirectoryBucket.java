package io.streamwright.store.snapshot;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Joiner;
import io.streamwright.lock.PrivateDirectories;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;

/** A bucket in a directory that the instances share. Files are not synced: checksums reveal what a power failure has cut. */
record DirectoryBucket(Path root) implements Bucket {
    @Override
    public List<String> list(String prefix) throws IOException {
        List<String> names = new ArrayList<>();
        Files.walkFileTree(root.resolve(prefix), new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                names.add(Joiner.on('/').join(root.relativize(file)));
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                if (failure instanceof NoSuchFileException) {
                    return FileVisitResult.CONTINUE; // not created yet, or just deleted by another instance
                }
                throw failure;
            }
        });
        return names;
    }

    @Override
    public void put(String name, Path file) throws IOException {
        Path draft = root.resolve(name + ".draft");
        // The root may be shared with other applications, which run as other users.
        PrivateDirectories.create(root.resolve(Path.of(name).getName(0)));
        Files.createDirectories(requireNonNull(draft.getParent()));
        try {
            Files.copy(file, draft, StandardCopyOption.REPLACE_EXISTING);
            Files.move(draft, root.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    @Override
    public ReadableByteChannel get(String name) throws IOException {
        return FileChannel.open(root.resolve(name));
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(root.resolve(name));
    }

    @Override
    public String toString() {
        return root.toString();
    }
}
