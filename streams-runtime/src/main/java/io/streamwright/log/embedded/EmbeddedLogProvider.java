package io.streamwright.log.embedded;

import io.streamwright.StreamsConfig;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogKind;
import io.streamwright.log.embedded.shared.SharedDirectory;
import io.streamwright.log.embedded.socket.ServedLog;
import io.streamwright.log.embedded.storage.MemoryLogStorage;
import io.streamwright.loop.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/**
 * Opens logs in a directory ({@code embedded:PATH}) or in memory ({@code memory:NAME}).
 *
 * <p>Clients of the same directory or name in one process share a log, which uses the first client's settings. It
 * closes with the last client, and an in-memory log then loses its data.
 *
 * <p>Only one process at a time has a log's directory open. A client whose settings include {@code application.id}
 * keeps it open in this process. Other clients also work while another process has it open, by sending that process
 * their requests.
 */
public final class EmbeddedLogProvider implements LogKind {
    private static final String DIRECTORY_PREFIX = "embedded:";
    private static final String MEMORY_PREFIX = "memory:";

    // Static, because directory locks belong to the process.
    private static final OpenLogs<SharedDirectory> DIRECTORIES = new OpenLogs<>(SharedDirectory::close);
    private static final OpenLogs<EmbeddedLog> IN_MEMORY = new OpenLogs<>(EmbeddedLog::close);

    /** Called by {@link java.util.ServiceLoader}. */
    public EmbeddedLogProvider() {}

    @Override
    public boolean accepts(String address) {
        return address.startsWith(DIRECTORY_PREFIX) || address.startsWith(MEMORY_PREFIX);
    }

    @Override
    public boolean mayExist(String address) {
        return address.startsWith(MEMORY_PREFIX)
                || Stream.of("log", "log.marker")
                        .map(canonical(address)::resolve)
                        .anyMatch(path -> !Files.notExists(path));
    }

    @Override
    public EngineLog open(String address, Map<String, ?> config) {
        EmbeddedLogSettings settings = EmbeddedLogSettings.of(config);
        if (address.startsWith(MEMORY_PREFIX)) {
            String name = address.substring(MEMORY_PREFIX.length());
            return IN_MEMORY.client(
                    name,
                    () -> EmbeddedLog.start(new MemoryLogStorage(name), settings, Clock.system()),
                    EmbeddedLogClient::new);
        }
        Path directory = canonical(address);
        Supplier<ServedLog> opener = () -> DirectoryLog.open(directory, settings);
        boolean isApplication = config.containsKey(StreamsConfig.APPLICATION_ID_CONFIG);
        return DIRECTORIES.client(
                directory.toString(),
                () -> new SharedDirectory(directory),
                (shared, release) ->
                        isApplication ? shared.pinnedClient(opener, release) : shared.client(opener, release));
    }

    /**
     * Returns the canonical path of the directory in an {@code embedded:PATH} address. The directory need not exist
     * yet.
     */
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
                    "bootstrap.servers=" + address + " is not a valid path: " + cause.getMessage(), cause);
        }
    }
}
