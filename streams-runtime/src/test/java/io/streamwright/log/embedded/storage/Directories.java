package io.streamwright.log.embedded.storage;

import com.google.common.hash.Hashing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Copies and compares directories. */
final class Directories {
    private Directories() {}

    /** Returns the relative paths of all regular files but the lock, which holds the id of the last process. */
    static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(file -> Files.isRegularFile(file) && !file.endsWith("in-use.lock"))
                    .map(directory::relativize)
                    .sorted()
                    .toList();
        }
    }

    static Path copy(Path source, Path target) throws IOException {
        for (Path file : files(source)) {
            Files.createDirectories(target.resolve(file).getParent());
            Files.copy(source.resolve(file), target.resolve(file));
        }
        return target;
    }

    static Map<Path, Integer> checksums(Path directory) throws IOException {
        Map<Path, Integer> checksums = new TreeMap<>();
        for (Path file : files(directory)) {
            checksums.put(
                    file,
                    Hashing.crc32()
                            .hashBytes(Files.readAllBytes(directory.resolve(file)))
                            .asInt());
        }
        return checksums;
    }

    /** Returns the first file of a log's database whose name matches. */
    static Path find(Path log, String namePattern) throws IOException {
        return LogFiles.list(log.resolve(LogFiles.DATABASE), namePattern).get(0);
    }

    static void cut(Path file, double share) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(bytes, (int) (share * bytes.length)));
    }

    static void changeByte(Path file, double share) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[(int) (share * bytes.length)] ^= 0x55;
        Files.write(file, bytes);
    }
}
