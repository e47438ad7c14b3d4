package io.streamwright.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * Makes temporary directories in memory where the machine has enough of that, else as usual: for tests that open
 * hundreds of stores, whose syncs would take most of the time.
 */
public final class InMemoryTempDir implements TempDirFactory {
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");
    /** One test takes up to 260 MB, others run beside it; containers often have 64 MB in all. */
    private static final long ENOUGH_BYTES = 512L << 20;

    private static final String PREFIX = "streamwright-";

    /** Makes a directory for a test that deletes it itself. */
    public static Path create() throws IOException {
        return Files.isWritable(SHARED_MEMORY)
                        && Files.getFileStore(SHARED_MEMORY).getUsableSpace() >= ENOUGH_BYTES
                ? Files.createTempDirectory(SHARED_MEMORY, PREFIX)
                : Files.createTempDirectory(PREFIX);
    }

    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test) throws IOException {
        return create();
    }
}
