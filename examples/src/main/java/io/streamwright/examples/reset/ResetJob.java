package io.streamwright.examples.reset;

import io.streamwright.StreamsConfig;
import io.streamwright.cli.ResetCommand;
import io.streamwright.examples.Console;
import io.streamwright.examples.DataDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code reset} command, extended to find the state of an example in its data directory. */
@Command(name = "reset")
public final class ResetJob extends ResetCommand {
    private static final String EMBEDDED = "embedded:";

    private final Path home;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "The data directory of an example (default: data/ID in the project).")
    Optional<Path> data = Optional.empty();

    public ResetJob(Console console) {
        super(console.streams());
        this.home = console.home();
    }

    @Override
    protected void addDefaults(Properties settings) {
        data.ifPresent(path ->
                settings.putIfAbsent(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, new DataDirectory(path).logAddress()));
        super.addDefaults(settings);
        String id = settings.getProperty(StreamsConfig.APPLICATION_ID_CONFIG);
        StreamsConfig config = new StreamsConfig(settings);
        if (data.isPresent() || !Files.isDirectory(config.stateDirectory().resolve(id))) {
            layout(config.bootstrapServers(), data.orElse(home.resolve("data").resolve(id)))
                    .map(DataDirectory::state)
                    .filter(state -> Files.isDirectory(state.resolve(id)))
                    .ifPresent(state -> settings.putIfAbsent(StreamsConfig.STATE_DIR_CONFIG, state.toString()));
        }
    }

    /** Returns the data directory of a job that uses this log; empty if no job would. */
    private static Optional<DataDirectory> layout(String address, Path data) {
        if (!address.startsWith(EMBEDDED)) {
            return Optional.of(DataDirectory.onKafka(data, address));
        }
        Path log =
                Path.of(address.substring(EMBEDDED.length())).toAbsolutePath().normalize();
        return Optional.ofNullable(log.getParent())
                .map(DataDirectory::new)
                .filter(job -> job.logAddress().equals(EMBEDDED + log));
    }
}
