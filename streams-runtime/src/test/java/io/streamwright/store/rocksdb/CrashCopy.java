package io.streamwright.store.rocksdb;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Copies the files of an open database, as a crash would leave them. It must have too few files to be compacted meanwhile. */
final class CrashCopy {
    private CrashCopy() {}

    static void of(Path database, Path target) {
        try (Stream<Path> files = Files.list(database)) {
            for (Path file : files.filter(entry -> !entry.endsWith("LOCK")).toList()) { // unreadable on Windows
                Files.copy(file, Files.createDirectories(target).resolve(file.getFileName()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
