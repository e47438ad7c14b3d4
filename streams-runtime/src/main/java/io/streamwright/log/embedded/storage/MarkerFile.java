package io.streamwright.log.embedded.storage;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Maintains the {@code log.marker} file of an open log, whose {@link LogMarker} counts acknowledged writes so that lost
 * ones can be detected.
 *
 * <p>Updates follow the database's sync and are not synced themselves, so after a machine crash the file can only lag.
 * They alternate between two copies in the file, of which a crash corrupts at most one.
 *
 * <p>Confined to the thread that writes the log.
 */
final class MarkerFile implements AutoCloseable {
    static final String NAME = "log.marker";
    private static final int SLOTS = 2;

    /** The open {@code log.marker} file. Not a {@code FileChannel}, which an interrupt would close. */
    private final RandomAccessFile file;

    private LogMarker marker;
    private int slot;

    /** Durably writes {@code marker} to the directory's {@code log.marker} file, and opens that file for updates. */
    MarkerFile(Path directory, LogMarker marker) throws IOException {
        store(directory, marker);
        this.file = new RandomAccessFile(directory.resolve(NAME).toFile(), "rw");
        this.marker = marker;
    }

    /**
     * Reads the newer intact one of the two entries in the directory's {@code log.marker} file; empty if the file is
     * missing or both are corrupt.
     */
    static Optional<LogMarker> read(Path directory) throws IOException {
        if (Files.notExists(directory.resolve(NAME))) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(directory.resolve(NAME))) {
            return Stream.of(in.readNBytes(LogMarker.BYTES), in.readNBytes(LogMarker.BYTES))
                    .flatMap(bytes -> LogMarker.decode(bytes).stream())
                    .max(Comparator.comparingLong(LogMarker::acknowledgedWrites));
        }
    }

    /** Replaces the content of the directory's {@code log.marker} file with {@code marker}, atomically and durably. */
    static void store(Path directory, LogMarker marker) throws IOException {
        Path next = directory.resolve(NAME + ".new");
        try (RandomAccessFile out = new RandomAccessFile(next.toFile(), "rw")) {
            for (int slot = 0; slot < SLOTS; slot++) {
                out.write(marker.encode());
            }
            out.getFD().sync();
        }
        Files.move(next, directory.resolve(NAME), StandardCopyOption.ATOMIC_MOVE);
        LogFiles.sync(directory);
    }

    LogMarker marker() {
        return marker;
    }

    void acknowledge(long writes, FlushMode flush) throws IOException {
        marker = marker.acknowledging(writes, flush);
        slot = (slot + 1) % SLOTS;
        file.seek((long) slot * LogMarker.BYTES);
        file.write(marker.encode());
    }

    @Override
    public void close() throws IOException {
        try (file) {
            file.getFD().sync();
        }
    }
}
