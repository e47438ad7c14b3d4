package io.streamwright.cli;

import io.streamwright.StreamsConfig;
import io.streamwright.cli.launch.StandardStreams;
import io.streamwright.savepoint.Savepoints;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command line of {@link Savepoints#rescale}. */
@Command(
        name = "rescale",
        header = "Gives a stopped application more partitions, and moves its state to them.",
        description = {
            "First stop the producers, let the application reach lag 0, and stop it. Partitions cannot be removed again.",
            "If the command is interrupted, run it again with the same options."
        })
final class RescaleCommand implements Runnable {
    @Mixin
    ApplicationOptions application = new ApplicationOptions();

    @Mixin
    RescalingOptions rescaling = new RescalingOptions();

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description = "A durable place with room for two copies of the state (default: the current directory).")
    Path directory = Path.of(".");

    @Option(names = "--dry-run", description = "Print the changes without making them.")
    boolean isDryRun;

    private final StandardStreams streams;

    RescaleCommand(StandardStreams streams) {
        this.streams = streams;
    }

    @Override
    public void run() {
        ApplicationOptions.explaining(() -> {
            Properties settings = application.settings(Optional.empty());
            Savepoints savepoints = Savepoints.of(settings).withProgress(streams.err()::println);
            List<String> changes = isDryRun
                    ? savepoints.planRescale(rescaling.required(), directory)
                    : savepoints.rescale(rescaling.required(), directory);
            streams.out()
                    .println("application " + settings.get(StreamsConfig.APPLICATION_ID_CONFIG)
                            + (changes.isEmpty()
                                    ? " already has these partitions"
                                    : isDryRun ? " would be rescaled (dry run):" : " was rescaled:"));
            changes.forEach(line -> streams.out().println("  " + line));
        });
    }
}
