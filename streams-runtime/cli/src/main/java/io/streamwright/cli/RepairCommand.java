package io.streamwright.cli;

import io.streamwright.cli.launch.StandardStreams;
import io.streamwright.log.embedded.repair.LogRepair;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Salvages a damaged embedded log. */
@Command(
        name = "repair",
        header = "Salvages a damaged embedded log into a new directory, and reports the losses.",
        description = "The damaged log is not changed, and must not be in use.")
final class RepairCommand implements Runnable {
    private final StandardStreams streams;

    @Parameters(paramLabel = "TARGET", description = "A missing or empty directory.")
    Path target = Path.of("");

    @Mixin
    LogOptions options = new LogOptions();

    RepairCommand(StandardStreams streams) {
        this.streams = streams;
    }

    @Override
    public void run() {
        LogRepair.repair(options.directory(), target).lines().forEach(streams.out()::println);
        streams.out().println("the repaired log is embedded:" + target);
    }
}
