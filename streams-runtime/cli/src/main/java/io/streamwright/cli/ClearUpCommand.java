package io.streamwright.cli;

import io.streamwright.StreamsConfig;
import io.streamwright.cli.launch.StandardStreams;
import io.streamwright.shadow.ShadowCleanup;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command line of {@link ShadowCleanup}. */
@Command(
        name = "clear-up",
        header = "Deletes what a switch, or a shadow that was given up, has left behind.",
        description = {
            "With a successor's settings: its copies, and the internal topics and group of its retired original, which must be stopped.",
            "With a stopped shadow's settings: all of its topics, and its group. If it is interrupted, run it again."
        })
final class ClearUpCommand implements Runnable {
    @Mixin
    ApplicationOptions application = new ApplicationOptions();

    @Mixin
    OriginalOptions original = new OriginalOptions();

    @Option(names = "--accept", paramLabel = "NAME", split = ",", description = ApplicationOptions.ACCEPT)
    Set<String> accepted = new HashSet<>();

    @Option(names = "--dry-run", description = "List what would be deleted and what would stay, and change nothing.")
    boolean dryRun;

    private final StandardStreams streams;

    ClearUpCommand(StandardStreams streams) {
        this.streams = streams;
    }

    @Override
    public void run() {
        ApplicationOptions.explaining(() -> {
            Properties settings = application.settings(Optional.empty());
            String id = settings.getProperty(StreamsConfig.APPLICATION_ID_CONFIG);
            ShadowCleanup tool = ShadowCleanup.of(settings).accepting(accepted).withProgress(streams.err()::println);
            tool = original.settings(application, id)
                    .map(tool::withOriginalSettings)
                    .orElse(tool);
            List<String> lines = dryRun ? tool.plan() : tool.run();
            lines.forEach(streams.out()::println);
            if (lines.isEmpty()) {
                streams.out()
                        .println("nothing to clear up: no application " + id
                                + " was found. If it was not cleared up before, check the id");
            } else {
                streams.out().println(dryRun ? "dry run: nothing was changed" : "cleared up");
            }
        });
    }
}
