package io.streamwright.cli;

import io.streamwright.cli.launch.StandardStreams;
import io.streamwright.log.client.EngineLog;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Copies an embedded log. */
@Command(
        name = "backup",
        header = "Writes a consistent copy of an embedded log, also while it is in use.",
        description =
                "The copy opens as embedded:TARGET. State stores are not copied; they are rebuilt from their changelogs.")
final class BackupCommand implements Runnable {
    private final StandardStreams streams;

    @Parameters(paramLabel = "TARGET", description = "A missing or empty directory.")
    Path target = Path.of("");

    @Mixin
    LogOptions options = new LogOptions();

    BackupCommand(StandardStreams streams) {
        this.streams = streams;
    }

    @Override
    public void run() {
        Path source = options.directory();
        try (EngineLog log = options.open()) {
            log.topics().backup(target);
        }
        streams.out().println("backed up " + source + " to " + target);
    }
}
