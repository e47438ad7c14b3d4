package io.streamwright.cli;

import io.streamwright.StreamsConfig;
import io.streamwright.cli.launch.Between;
import io.streamwright.cli.launch.StandardStreams;
import io.streamwright.drain.ApplicationDrain;
import java.time.Duration;
import java.util.Optional;
import java.util.Properties;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command line of {@link ApplicationDrain#drain}. */
@Command(
        name = "drain",
        header =
                "Makes a running application stop reading its inputs, and waits until its internal topics and calls are empty.",
        description =
                "Producers may keep writing. The application stays drained until resume, also if this command is interrupted.")
final class DrainCommand implements Runnable {
    @Mixin
    ApplicationOptions application = new ApplicationOptions();

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "When to give up and resume the application (default: 300).")
    @Between(min = 1)
    long timeoutSeconds = 300;

    private final StandardStreams streams;

    DrainCommand(StandardStreams streams) {
        this.streams = streams;
    }

    @Override
    public void run() {
        ApplicationOptions.explaining(() -> {
            Properties settings = application.settings(Optional.empty());
            ApplicationDrain.of(settings)
                    .withProgress(streams.err()::println)
                    .drain(Duration.ofSeconds(timeoutSeconds));
            streams.out()
                    .println("application " + settings.get(StreamsConfig.APPLICATION_ID_CONFIG)
                            + " is drained until you run streamwright resume");
        });
    }
}
