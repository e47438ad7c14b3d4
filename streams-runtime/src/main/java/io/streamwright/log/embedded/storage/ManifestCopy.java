package io.streamwright.log.embedded.storage;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Keeps a second copy of RocksDB's manifest for a repair, which cannot read the table and blob files without one.
 * Manifests only grow, so an update appends the new bytes.
 */
final class ManifestCopy {
    static final String PREFIX = "copy-of-";

    private ManifestCopy() {}

    /** Brings the copy up to date. Calls for one database must not overlap. */
    static void update(Path database) throws IOException {
        String name = Files.readString(database.resolve("CURRENT")).strip();
        Path copy = database.resolve(PREFIX + name);
        long copiedBytes = copy.toFile().length();
        if (database.resolve(name).toFile().length() <= copiedBytes) {
            return;
        }
        try (InputStream in = Files.newInputStream(database.resolve(name));
                OutputStream out = Files.newOutputStream(copy, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            in.skipNBytes(copiedBytes);
            in.transferTo(out);
        }
        if (copiedBytes == 0) {
            for (Path older : LogFiles.list(database, PREFIX + LogFiles.MANIFEST)) {
                if (!older.equals(copy)) {
                    Files.delete(older);
                }
            }
        }
    }
}
