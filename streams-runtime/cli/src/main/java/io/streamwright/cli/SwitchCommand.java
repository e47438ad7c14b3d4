package io.streamwright.cli;

import io.streamwright.StreamsConfig;
import io.streamwright.cli.launch.Between;
import io.streamwright.cli.launch.StandardStreams;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.shadow.ShadowSwitch;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command line of {@link ShadowSwitch}. */
@Command(
        name = "switch",
        header = "Retires an application, and lets its running shadow write the real outputs.",
        description =
                "Give it the shadow's settings. If it is interrupted, both may stand still: run it again, or with --cancel.")
final class SwitchCommand implements Runnable {
    @Mixin
    ApplicationOptions application = new ApplicationOptions();

    @Mixin
    OriginalOptions original = new OriginalOptions();

    @Option(
            names = "--correct",
            paramLabel = "OUTPUT",
            split = ",",
            description = "First give each key of this table the shadow's value, or a tombstone; repeatable.")
    Set<String> tables = new HashSet<>();

    @Option(names = "--accept", paramLabel = "NAME", split = ",", description = ApplicationOptions.ACCEPT)
    Set<String> accepted = new HashSet<>();

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "The limit of each wait, as for the shadow to catch up (default: 120).")
    @Between(min = 1)
    long timeoutSeconds = 120;

    @Option(names = "--dry-run", description = "Check and describe the switch, and change nothing.")
    boolean dryRun;

    @Option(names = "--cancel", description = "Give up an interrupted switch, unless the original is retired.")
    boolean cancels;

    private final StandardStreams streams;

    SwitchCommand(StandardStreams streams) {
        this.streams = streams;
    }

    @Override
    public void run() {
        if (dryRun && cancels) {
            throw new UsageException("specify either --dry-run or --cancel");
        }
        ApplicationOptions.explaining(() -> {
            Properties settings = application.settings(Optional.empty());
            String id = settings.getProperty(StreamsConfig.APPLICATION_ID_CONFIG);
            ShadowSwitch tool = ShadowSwitch.of(settings)
                    .correcting(tables)
                    .accepting(accepted)
                    .withProgress(streams.err()::println);
            tool = original.settings(application, id)
                    .map(tool::withOriginalSettings)
                    .orElse(tool);
            if (dryRun) {
                tool.plan().forEach(streams.out()::println);
                streams.out().println("dry run: nothing was changed");
            } else if (cancels) {
                streams.out()
                        .println(
                                tool.cancel()
                                        ? "the switch is cancelled, and both applications go on as before"
                                        : "there is no unfinished switch to " + id);
            } else {
                streams.out()
                        .println("application " + id
                                + (tool.run(Duration.ofSeconds(timeoutSeconds))
                                        ? " is live. Stop the original's instances, point your backups at this id, and run streamwright clear-up"
                                        : " has taken over already"));
            }
        });
    }
}
