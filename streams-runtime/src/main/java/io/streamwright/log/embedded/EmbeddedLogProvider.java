package io.streamwright.log.embedded;

import io.streamwright.log.LogClient;
import io.streamwright.log.LogProvider;
import io.streamwright.log.embedded.storage.LogStorage;
import io.streamwright.log.embedded.storage.MemoryLogStorage;
import io.streamwright.log.embedded.storage.RocksLogStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/**
 * Opens logs in a directory ({@code embedded:PATH}) or in memory ({@code memory:NAME}).
 *
 * <p>Clients of the same directory or name in one process share a log, which uses the first client's settings. It
 * closes with the last client, and an in-memory log then loses its data.
 */
public final class EmbeddedLogProvider implements LogProvider {
    private static final String DIRECTORY_PREFIX = "embedded:";
    private static final String MEMORY_PREFIX = "memory:";

    /** Called by {@link java.util.ServiceLoader}. */
    public EmbeddedLogProvider() {}

    @Override
    public boolean accepts(String address) {
        return address.startsWith(DIRECTORY_PREFIX) || address.startsWith(MEMORY_PREFIX);
    }

    @Override
    public boolean mayExist(String address) {
        return address.startsWith(MEMORY_PREFIX) || Files.isDirectory(canonical(address));
    }

    @Override
    public LogClient open(String address, Map<String, ?> config) {
        EmbeddedLogSettings settings = EmbeddedLogSettings.of(config);
        if (address.startsWith(MEMORY_PREFIX)) {
            String name = address.substring(MEMORY_PREFIX.length());
            return OpenLogs.client(address, settings, () -> new MemoryLogStorage(name));
        }
        Path directory = canonical(address);
        return OpenLogs.client(DIRECTORY_PREFIX + directory, settings, () -> storageIn(directory, settings));
    }

    private static LogStorage storageIn(Path directory, EmbeddedLogSettings settings) {
        return RocksLogStorage.open(directory, settings.flush());
    }

    /** Returns the canonical path, which need not exist yet. */
    private static Path canonical(String address) {
        String path = address.substring(DIRECTORY_PREFIX.length());
        if (path.isBlank()) {
            throw new InvalidConfigurationException("bootstrap.servers=" + address
                    + " names no directory; write embedded:PATH, for example embedded:./data");
        }
        try {
            return Path.of(path).toFile().getCanonicalFile().toPath();
        } catch (InvalidPathException | IOException cause) {
            throw new InvalidConfigurationException(
                    "bootstrap.servers=" + address + " names no possible directory: " + cause.getMessage(), cause);
        }
    }
}
