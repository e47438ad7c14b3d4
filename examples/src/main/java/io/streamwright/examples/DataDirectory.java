package io.streamwright.examples;

import io.streamwright.StreamsConfig;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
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
     * Returns the directory given by {@link Option#DATA}, creating it if necessary. The topics are on Kafka if {@link
     * Option#BOOTSTRAP_SERVER} is given.
     *
     * @param byDefault the default directory, relative to the project's {@code data} directory
     * @throws UsageException if the directory cannot be created or is not writable
     */
    public static DataDirectory of(Arguments arguments, Console console, String byDefault) {
        String text = arguments
                .text(Option.DATA)
                .orElseGet(
                        () -> console.home().resolve("data").resolve(byDefault).toString());
        try {
            Path path = Path.of(text).toAbsolutePath().normalize();
            if (Files.exists(path) && !Files.isDirectory(path)) {
                throw new UsageException("data directory " + text + " is a file; name a directory");
            }
            Files.createDirectories(path);
            Files.delete(Files.createTempFile(path, "writable", ".tmp"));
            return arguments
                    .text(Option.BOOTSTRAP_SERVER)
                    .map(servers -> onKafka(path, servers))
                    .orElseGet(() -> new DataDirectory(path));
        } catch (InvalidPathException | IOException e) {
            throw new UsageException("data directory " + text + " cannot be written to ("
                    + (e instanceof AccessDeniedException ? "permission denied" : Explanation.of(e))
                    + "); choose another with " + Option.DATA.usage());
        }
    }

    /** Keeps the topics on brokers, and only the state in a directory. */
    public static DataDirectory onKafka(Path path, String servers) {
        return new DataDirectory(path, servers, path.resolve("state-of-kafka"));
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
