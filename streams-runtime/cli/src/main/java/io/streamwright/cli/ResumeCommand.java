package io.streamwright.cli;

import io.streamwright.StreamsConfig;
import io.streamwright.cli.launch.StandardStreams;
import io.streamwright.drain.ApplicationDrain;
import java.util.Optional;
import java.util.Properties;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command line of {@link ApplicationDrain#resume}. */
@Command(name = "resume", header = "Lets a drained application read its inputs again.")
final class ResumeCommand implements Runnable {
    @Mixin
    ApplicationOptions application = new ApplicationOptions();

    private final StandardStreams streams;

    ResumeCommand(StandardStreams streams) {
        this.streams = streams;
    }

    @Override
    public void run() {
        ApplicationOptions.explaining(() -> {
            Properties settings = application.settings(Optional.empty());
            boolean wasDrained = ApplicationDrain.of(settings).resume();
            streams.out()
                    .println("application " + settings.get(StreamsConfig.APPLICATION_ID_CONFIG)
                            + (wasDrained ? " was resumed" : " was not drained"));
        });
    }
}
