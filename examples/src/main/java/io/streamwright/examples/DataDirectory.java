package io.streamwright.examples;

import io.streamwright.StreamsConfig;
import io.streamwright.cli.launch.Explanation;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/**
 * The locations of a job's topics and state.
 *
 * @param path an existing, writable directory
 * @param logAddress the address of the embedded log or of the Kafka brokers
 * @param state the state directory to use with that log
 */
public record DataDirectory(Path path, String logAddress, Path state) {

    /** Keeps both an embedded log and the state under {@code path}. */
    public DataDirectory(Path path) {
        this(path, "embedded:" + path.resolve("log"), path.resolve("state"));
    }

    /**
     * Returns the directory given with {@code --data}, creating it if necessary.
     *
     * @param byDefault the default directory, relative to the project's {@code data} directory
     * @throws UsageException if the directory cannot be created or is not writable
     */
    public static DataDirectory create(Optional<Path> option, Console console, String byDefault) {
        Path given = option.orElse(console.home().resolve("data").resolve(byDefault));
        try {
            Path path = given.toAbsolutePath().normalize();
            if (Files.exists(path) && !Files.isDirectory(path)) {
                throw new UsageException("data directory " + given + " is a file; specify a directory");
            }
            Files.createDirectories(path);
            Files.delete(Files.createTempFile(path, "writable", ".tmp"));
            return new DataDirectory(path);
        } catch (IOException e) {
            throw new UsageException("data directory " + given + " cannot be written to ("
                    + (e instanceof AccessDeniedException ? "permission denied" : Explanation.of(e))
                    + "); choose another with --data DIR");
        }
    }

    /** Keeps the topics on brokers, and only the state in a directory. */
    public static DataDirectory onKafka(Path path, String servers) {
        return new DataDirectory(path, servers, path.resolve("state-of-kafka"));
    }

    /** Opens the log as an application does, so that a second job on an embedded log is refused before it writes. */
    public LogClient openLog(String applicationId) {
        return Logs.open(logAddress, Map.of(StreamsConfig.APPLICATION_ID_CONFIG, applicationId));
    }

    /** Returns an application configuration that uses this log and state directory. */
    public Properties settings(String applicationId, long workers) {
        Properties settings = new Properties();
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, applicationId);
        settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, logAddress);
        settings.put(StreamsConfig.STATE_DIR_CONFIG, state.toString());
        settings.put(StreamsConfig.NUM_STREAM_THREADS_CONFIG, Math.toIntExact(workers));
        return settings;
    }
}
