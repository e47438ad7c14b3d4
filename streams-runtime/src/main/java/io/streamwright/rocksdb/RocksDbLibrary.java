package io.streamwright.rocksdb;

import java.io.IOException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/** Loads the native library of RocksDB. Thread-safe. */
public final class RocksDbLibrary {
    private static final String DIRECTORY_VARIABLE = "ROCKSDB_SHAREDLIB_DIR";
    private static final String OTHER_DIRECTORY = "-Djava.io.tmpdir or the environment variable " + DIRECTORY_VARIABLE
            + " to an existing, writable directory that has 20 MB free and is not mounted noexec";

    private RocksDbLibrary() {}

    /**
     * Loads the library unless it is loaded already.
     *
     * @throws InvalidConfigurationException if it cannot be unpacked or linked; the call may be repeated
     */
    public static void load() {
        String directory = System.getenv(DIRECTORY_VARIABLE);
        try {
            // After a failure of RocksDB.loadLibrary itself, later calls would only time out.
            NativeLibraryLoader.getInstance().loadLibrary(directory);
            RocksDB.loadLibrary();
        } catch (IOException | RuntimeException cause) {
            throw failure(directory, cause, "Set " + OTHER_DIRECTORY);
        } catch (UnsatisfiedLinkError cause) {
            throw failure(
                    directory,
                    cause,
                    "Install the system libraries that it needs (on Alpine: apk add libstdc++)."
                            + " If the directory is mounted noexec, set " + OTHER_DIRECTORY);
        }
    }

    private static InvalidConfigurationException failure(@Nullable String directory, Throwable cause, String advice) {
        String setting = directory == null || directory.isEmpty()
                ? "java.io.tmpdir=" + System.getProperty("java.io.tmpdir")
                : DIRECTORY_VARIABLE + "=" + directory;
        return new InvalidConfigurationException(
                "cannot load the native library of RocksDB, which is unpacked into " + setting + " (" + cause + "). "
                        + advice,
                cause);
    }
}
