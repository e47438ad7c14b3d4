package io.streamwright.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** Directories of properties, which have no {@code TempDir}. */
public final class TestDirectories {

    private TestDirectories() {}

    /** Deletes a directory recursively. */
    public static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** Makes a directory a copy of another. */
    static void replace(Path target, Path source) throws IOException {
        if (Files.exists(target)) {
            delete(target);
        }
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.toList()) {
                Files.copy(file, target.resolve(source.relativize(file)));
            }
        }
    }
}
